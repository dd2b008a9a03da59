{{- include "rmo.defaults" . -}}
{{- if and .Values.automatic.webhook.enabled .Values.automatic.webhook.certManager.enabled }}
{{- $name := include "rmo.webhook" . }}
{{- $issuerRef := .Values.automatic.webhook.certManager.issuerRef }}
{{- if not $issuerRef }}
{{- $issuerRef = dict "kind" "Issuer" "name" (printf "%s-ca" $name) }}
# A self-signed certificate would change caBundle at each renewal, before the kubelet gives it to the pods. A CA that keeps its key does not.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: redis-maintenance-webhook-ca
  secretName: {{ $name }}-ca
  duration: 87600h0m0s
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { kind: Issuer, name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  ca: { secretName: {{ $name }}-ca }
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  dnsNames: [{{ $name }}.{{ .Release.Namespace }}.svc]
  usages: [digital signature, server auth]
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  issuerRef:
    {{- toYaml $issuerRef | nindent 4 }}
{{- end }}
