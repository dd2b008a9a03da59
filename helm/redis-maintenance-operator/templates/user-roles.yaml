{{- include "rmo.defaults" . -}}
{{- if .Values.userRoles.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-view
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
    {{- if .Values.userRoles.aggregate }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    {{- end }}
rules:
  - apiGroups: [redis-maintenance.dev]
    resources: [nodemaintenances]
    verbs: [get, list, watch]
  - apiGroups: [redis-maintenance.dev]
    resources: [protectedclusters]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-edit
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
    {{- if .Values.userRoles.aggregate }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    {{- end }}
rules:
  - apiGroups: [redis-maintenance.dev]
    resources: [nodemaintenances]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
  - apiGroups: [redis-maintenance.dev]
    resources: [protectedclusters]
    verbs: [get, list, watch]
---
# part of no other role: to be bound by hand
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-maintenance-override
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
rules:
  - apiGroups: [redis-maintenance.dev]
    resources: [nodemaintenances]
    verbs: [override]
{{- end }}
