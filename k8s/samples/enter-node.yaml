# Take all cluster nodes of this namespace on one worker out of service, and cordon it:
#   kubectl wait -n cache rnm/worker-2-kernel-patch --for=condition=Ready --timeout=60m && kubectl drain worker-2 --ignore-daemonsets
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata:
  name: worker-2-kernel-patch
  namespace: cache
spec:
  nodeName: worker-2
  mode: "On"
  reason: kernel patch
