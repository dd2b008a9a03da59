# Only the primary role leaves the node; replicas stay on it. Quicker, with less redundancy
# moved: for short work on a cluster without spare nodes.
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata:
  name: cache-2-short-check
  namespace: cache
spec:
  podName: cache-2
  mode: "On"
  demoteNode: true       # insist on a handover; unset: the safest way there is
  evictHaReplica: false
  reason: two-minute check of the power supply
