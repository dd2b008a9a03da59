# In place of the cluster's own budget: a pod may be evicted only while it serves nothing, which the operator says by that label.
# If the operator cannot be restored and a drain has to go on: kubectl delete poddisruptionbudget cache-drain -n cache
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: cache-drain, namespace: cache }
spec:
  minAvailable: 100%
  selector:
    matchLabels: { app: cache }
    matchExpressions:
      - { key: redis-maintenance.dev/drainable, operator: NotIn, values: ["true"] }
