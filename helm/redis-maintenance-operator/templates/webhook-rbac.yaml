{{- include "rmo.defaults" . -}}
{{- if and .Values.automatic.webhook.enabled .Values.rbac.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "rmo.webhook" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ include "rmo.webhook" . }}]
    verbs: [get, watch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "rmo.webhook" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "rmo.webhook" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "rmo.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "rmo.webhookConfiguration" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ include "rmo.webhookConfiguration" . }}, {{ include "rmo.webhookConfiguration" . }}-held]
    verbs: [get, watch, patch]
  {{- if not .Values.watchNamespaces }}
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "rmo.webhookConfiguration" . }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "rmo.webhookConfiguration" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "rmo.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
