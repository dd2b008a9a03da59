{{- include "rmo.defaults" . -}}
{{- if .Values.policies.create }}
{{- $metadata := printf "\nmetadata:\n  labels:\n%s\n" (include "rmo.labels" . | indent 4) }}
{{- range list "connection" "node" "override" "record" }}
---
{{ $.Files.Get (printf "files/%s-policy.yaml" .) | replace "\nmetadata:\n" $metadata }}
{{- end }}
{{- end }}
