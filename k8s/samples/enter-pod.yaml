# Take the cluster node in pod cache-2 out of service. Wait until it is safe to work on the worker:
#   kubectl wait -n cache rnm/cache-2-kernel-patch --for=condition=Ready --timeout=30m
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata:
  name: cache-2-kernel-patch
  namespace: cache
spec:
  podName: cache-2
  mode: "On"    # with quotes: YAML reads a bare On as true
  reason: kernel patch
