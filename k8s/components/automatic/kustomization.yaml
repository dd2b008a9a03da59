# Maintenance that begins by itself when a Kubernetes Node is drained; beside components/node-name, for an overlay of
# overlays/cluster-manual.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ClusterRole, name: redis-maintenance-operator }
    patch: |
      - { op: add, path: /rules/-, value: { apiGroups: [apps], resources: [statefulsets], verbs: [list, watch] } }
      - op: add
        path: /rules/-
        value: { apiGroups: [redis-maintenance.dev], resources: [protectedclusters], verbs: [list, watch, create, patch, delete] }
      - { op: add, path: /rules/-, value: { apiGroups: [redis-maintenance.dev], resources: [protectedclusters/status], verbs: [update] } }
      - { op: add, path: /rules/-, value: { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] } }
  - target: { kind: Deployment, name: redis-maintenance-operator }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: redis-maintenance-operator }
      spec: { template: { spec: { containers: [{ name: operator, env: [{ name: REDIS_MAINTENANCE_AUTOMATIC, value: "true" }] }] } } }
