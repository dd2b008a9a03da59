{{- include "rmo.defaults" . -}}
{{- if .Values.networkPolicy.create }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "rmo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "rmo.selector" . | nindent 6 }}
  policyTypes: [Ingress{{ if .Values.networkPolicy.egress }}, Egress{{ end }}]
  ingress:
    - ports:
        - port: http
          protocol: TCP
      {{- with .Values.networkPolicy.ingressFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.restApi.clusters }}
    - ports:
        - port: rest
          protocol: TCP
      {{- with .Values.restApi.ingressFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if .Values.automatic.webhook.enabled }}
    - ports:
        - port: webhook
          protocol: TCP
      {{- with .Values.automatic.webhook.ingressFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  {{- with .Values.networkPolicy.egress }}
  egress:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
