{{- include "rmo.defaults" . -}}
{{- $top := . }}
{{- range .Values.restApi.clusters }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}
  namespace: {{ $top.Release.Namespace }}
  labels:
    {{- include "rmo.labels" $top | nindent 4 }}
spec:
  selector:
    {{- include "rmo.selector" $top | nindent 4 }}
  ports:
    - name: https
      port: 9443
      targetPort: rest
{{- end }}
{{- if and .Values.restApi.clusters (not .Values.restApi.certificateSecret) }}
{{- /* a new one at each upgrade: nobody can trust it anyway, and it is looked for in no cluster */}}
{{- $name := include "rmo.restSecret" . }}
{{- $hosts := list }}
{{- range .Values.restApi.clusters }}
{{- $hosts = concat $hosts (list .name (printf "%s.%s" .name $top.Release.Namespace) (printf "%s.%s.svc" .name $top.Release.Namespace)) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
data:
  {{- $made := genSelfSignedCert (first $hosts) nil $hosts 3650 }}
  tls.crt: {{ $made.Cert | b64enc }}
  tls.key: {{ $made.Key | b64enc }}
{{- end }}
