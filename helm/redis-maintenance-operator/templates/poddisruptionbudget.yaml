{{- include "rmo.defaults" . -}}
{{- if .Values.podDisruptionBudget.create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "rmo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  # with one replica as well a drain goes on: whoever drains is who needs the operator
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "rmo.selector" . | nindent 6 }}
{{- end }}
