# The initial objects: RBAC for the cluster DNS, and two storage classes that volumes.sh provisions.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: coredns }
rules:
  - { apiGroups: [""], resources: [services, pods, namespaces, endpoints], verbs: [list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: coredns }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: coredns }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:coredns" }]
---
# Any Node can mount these volumes, like network storage.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: shared, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: redis-maintenance/shared
---
# These volumes are tied to one Node, like a local disk.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local }
provisioner: redis-maintenance/local
volumeBindingMode: WaitForFirstConsumer
