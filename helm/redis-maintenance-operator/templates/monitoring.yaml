{{- include "rmo.defaults" . -}}
{{- define "rmo.monitoring.metadata" -}}
metadata:
  name: {{ include "rmo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- if .Values.monitoring.podMonitor }}
{{- $monitor := .Files.Get "files/pod-monitor.yaml" | fromYaml }}
---
apiVersion: {{ $monitor.apiVersion }}
kind: {{ $monitor.kind }}
{{ include "rmo.monitoring.metadata" . }}
spec:
  selector:
    matchLabels:
      {{- include "rmo.selector" . | nindent 6 }}
  {{- toYaml (omit $monitor.spec "selector") | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.rules }}
{{- $rules := .Files.Get "files/prometheus-rule.yaml" | fromYaml }}
---
apiVersion: {{ $rules.apiVersion }}
kind: {{ $rules.kind }}
{{ include "rmo.monitoring.metadata" . }}
spec:
  {{- /* of several releases each misses its own pods; the PodMonitor has them scraped with their namespace */}}
  {{- $all := "absent(redis_maintenance_reconciliations_total)" }}
  {{- $own := ternary (printf "absent(redis_maintenance_reconciliations_total{namespace=%q})" .Release.Namespace) $all .Values.monitoring.podMonitor }}
  {{- toYaml $rules.spec | replace $all $own | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rmo.fullname" . }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
    grafana_dashboard: "1"
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  redis-maintenance.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
