{{- include "rmo.defaults" . -}}
{{- if .Values.policies.create }}
{{- $metadata := printf "\nmetadata:\n  labels:\n%s\n" (include "rmo.labels" . | indent 4) }}
{{ .Files.Get "files/node-policy.yaml" | replace "\nmetadata:\n" $metadata }}
---
{{ .Files.Get "files/override-policy.yaml" | replace "\nmetadata:\n" $metadata }}
{{- end }}
