{{- include "rmo.defaults" . -}}
{{- if .Values.rbac.create }}
{{- $top := . }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "rmo.fullname" $top }}
  namespace: {{ . }}
  labels:
    {{- include "rmo.labels" $top | nindent 4 }}
rules:
  {{- include "rmo.rules" $top | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "rmo.fullname" $top }}
  namespace: {{ . }}
  labels:
    {{- include "rmo.labels" $top | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "rmo.fullname" $top }}
subjects:
  - kind: ServiceAccount
    name: {{ include "rmo.serviceAccount" $top }}
    namespace: {{ $top.Release.Namespace }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "rmo.fullname" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
rules:
  {{- include "rmo.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "rmo.fullname" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "rmo.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "rmo.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if or .Values.nodes.list (include "rmo.machines" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "rmo.nodesRole" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch{{ if include "rmo.machines" . }}, get, patch{{ end }}]
  {{- if include "rmo.machines" . }}
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "rmo.nodesRole" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "rmo.nodesRole" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "rmo.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
