{{- include "rmo.defaults" . -}}
{{- if .Values.crds.create }}
{{- /* a template and not in crds/, which Helm never upgrades */}}
{{- $metadata := "\nmetadata:\n" }}
{{- if .Values.crds.keep }}
{{- $metadata = printf "%s  annotations:\n    helm.sh/resource-policy: keep\n" $metadata }}
{{- end }}
{{- $metadata = printf "%s  labels:\n%s\n" $metadata (include "rmo.labels" . | indent 4) }}
{{ .Files.Get "files/nodemaintenances.redis-maintenance.dev-v1.yml" | replace "\nmetadata:\n" $metadata }}
---
{{- /* This CRD is never kept: without an operator, a ProtectedCluster would go on saying Protected=True. */}}
{{- $metadata = printf "\nmetadata:\n  labels:\n%s\n" (include "rmo.labels" . | indent 4) }}
{{ .Files.Get "files/protectedclusters.redis-maintenance.dev-v1.yml" | replace "\nmetadata:\n" $metadata }}
{{- end }}
