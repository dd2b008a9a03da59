# Zones and cordons. components/node-name adds what maintenance of a whole Kubernetes Node needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-operator-nodes
  labels:
    app.kubernetes.io/name: redis-maintenance-operator
    app.kubernetes.io/instance: redis-maintenance-operator
    app.kubernetes.io/version: 0.3.0
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-maintenance-operator-nodes
  labels:
    app.kubernetes.io/name: redis-maintenance-operator
    app.kubernetes.io/instance: redis-maintenance-operator
    app.kubernetes.io/version: 0.3.0
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: redis-maintenance-operator-nodes }
# kustomize adds the namespace of the ServiceAccount, also one that an overlay has changed.
subjects: [{ kind: ServiceAccount, name: redis-maintenance-operator }]
