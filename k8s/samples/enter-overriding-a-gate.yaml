# A cluster for tests, three primaries without replicas on two workers: the worker that goes takes another primary with it, so the gates
# QuorumSafe and RedundancyKept refuse. Go on all the same, knowing what they find. Only where the operator honours it and you may set it:
# docs/usage.md
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata:
  name: cache-2-kernel-patch
  namespace: cache
spec:
  podName: cache-2
  mode: "On"
  overrideGates: [QuorumSafe, RedundancyKept]
  reason: kernel patch, nobody needs the test cluster tonight
