# Keep the roles and slots of the cluster of cache-0 in the status of this resource, where the role view can read them. kubectl rladmin
# status then only reads. No maintenance is started.
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata:
  name: cache-report
  namespace: cache
spec:
  podName: cache-0
  mode: "Off"
  reportCluster: true
