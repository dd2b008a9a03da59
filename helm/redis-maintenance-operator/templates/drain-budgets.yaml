{{- include "rmo.defaults" . -}}
{{- range .Values.drainBudgets }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}-drain
  namespace: {{ .namespace | default $.Release.Namespace }}
  labels:
    {{- include "rmo.labels" $ | nindent 4 }}
spec:
  # never less than all: AKS refuses upgrades where maxUnavailable is 0, which means the same
  minAvailable: 100%
  selector:
    matchLabels:
      {{- toYaml .matchLabels | nindent 6 }}
    matchExpressions:
      - { key: redis-maintenance.dev/drainable, operator: DoesNotExist }
{{- end }}
