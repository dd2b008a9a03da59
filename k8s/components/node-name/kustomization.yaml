# Maintenance of a whole Kubernetes Node (spec.nodeName), which cordons it and may evict pods; for an overlay of overlays/cluster-manual.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ClusterRole, name: redis-maintenance-operator }
    patch: |
      - { op: add, path: /rules/0/verbs/-, value: create }
      - { op: add, path: /rules/0/verbs/-, value: delete }
      - { op: add, path: /rules/2/verbs/-, value: delete }
      - { op: add, path: /rules/-, value: { apiGroups: [""], resources: [pods/eviction], verbs: [create] } }
      - { op: add, path: /rules/-, value: { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get] } }
      - { op: add, path: /rules/-, value: { apiGroups: [""], resources: [resourcequotas], verbs: [list] } }
  - target: { kind: ClusterRole, name: redis-maintenance-operator-nodes }
    patch: |
      - { op: add, path: /rules/0/verbs/-, value: get }
      - { op: add, path: /rules/0/verbs/-, value: patch }
      - { op: add, path: /rules/-, value: { apiGroups: [""], resources: [persistentvolumes], verbs: [get] } }
