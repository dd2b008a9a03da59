apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-operator-webhook
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [redis-maintenance-operator-webhook, redis-maintenance-operator-webhook-held]
    verbs: [get, watch, patch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-maintenance-operator-webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-maintenance-operator-webhook
# kustomize adds the namespace of the ServiceAccount, also one that an overlay has changed.
subjects: [{ kind: ServiceAccount, name: redis-maintenance-operator }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-maintenance-operator-webhook
  namespace: redis-maintenance
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [redis-maintenance-operator-webhook]
    verbs: [get, watch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-maintenance-operator-webhook
  namespace: redis-maintenance
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-maintenance-operator-webhook
# kustomize adds the namespace of the ServiceAccount, also one that an overlay has changed.
subjects: [{ kind: ServiceAccount, name: redis-maintenance-operator }]
