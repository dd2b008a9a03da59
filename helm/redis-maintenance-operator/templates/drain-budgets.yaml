{{- include "rmo.defaults" . -}}
{{- range .Values.drainBudgets }}
{{- $namespace := .namespace | default $.Release.Namespace }}
{{- if and $.Values.watchNamespaces (not (has $namespace $.Values.watchNamespaces)) }}
{{- fail (printf "drainBudgets: %s would block drains for good, because the operator does not serve its namespace %s. Add that to watchNamespaces, or correct the namespace of the budget" .name $namespace) }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}-drain
  namespace: {{ $namespace }}
  labels:
    {{- include "rmo.labels" $ | nindent 4 }}
spec:
  # never less than all: AKS refuses upgrades where maxUnavailable is 0, which means the same
  minAvailable: 100%
  selector:
    matchLabels:
      {{- toYaml .matchLabels | nindent 6 }}
    matchExpressions:
      - { key: redis-maintenance.dev/drainable, operator: NotIn, values: ["true"] }
{{- end }}
