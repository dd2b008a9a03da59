# Who may do what with the two resources. The first two are part of the cluster's own roles view, edit and admin.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-view
  labels: { rbac.authorization.k8s.io/aggregate-to-view: "true" }
rules:
  - { apiGroups: [redis-maintenance.dev], resources: [nodemaintenances], verbs: [get, list, watch] }
  - { apiGroups: [redis-maintenance.dev], resources: [protectedclusters], verbs: [get, list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-edit
  labels: { rbac.authorization.k8s.io/aggregate-to-edit: "true" }
rules:
  - { apiGroups: [redis-maintenance.dev], resources: [nodemaintenances], verbs: [get, list, watch, create, update, patch, delete, deletecollection] }
  - { apiGroups: [redis-maintenance.dev], resources: [protectedclusters], verbs: [get, list, watch] }
---
# part of no other role: to be bound by hand
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: redis-maintenance-override }
rules:
  - { apiGroups: [redis-maintenance.dev], resources: [nodemaintenances], verbs: [override] }
