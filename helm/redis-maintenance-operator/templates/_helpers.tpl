{{/*
Adds the values that are missing after helm upgrade --reuse-values from an older chart. Every template begins with it, because Helm does
not promise an order of rendering. The values of the first release are left alone, so that null still removes one of those.
*/}}
{{- define "rmo.defaults" -}}
{{- include "rmo.dropNulls" .Values -}}
{{- include "rmo.addMissing" (list .Values (.Files.Get "files/added-values.yaml" | fromYaml)) -}}
{{- include "rmo.resolveAuto" . -}}
{{- end -}}

{{/* Replaces auto by true or false. A default must not overrule a value that the user has set, nor make such a value fail. */}}
{{- define "rmo.resolveAuto" -}}
{{- $automatic := .Values.automatic -}}
{{- if eq (toString $automatic.enabled) "auto" -}}
{{- $_ := set $automatic "enabled" (empty (include "rmo.withheld" .)) -}}
{{- end -}}
{{- if eq (toString $automatic.webhook.enabled) "auto" -}}
{{- $_ := set $automatic.webhook "enabled" (and $automatic.enabled (empty (include "rmo.webhookIsBlind" .))) -}}
{{- end -}}
{{- end -}}

{{/*
The value that withholds something which automatic maintenance needs; empty if there is none. A release for all namespaces is the only
one, so no other release has the policy that keeps an editor from cordoning workers through the operator.
*/}}
{{- define "rmo.withheld" -}}
{{- if not .Values.nodes.list -}}
nodes.list
{{- else if not .Values.statefulSets.get -}}
statefulSets.get
{{- else if not (or .Values.policies.create .Values.watchNamespaces) -}}
policies.create
{{- end -}}
{{- end -}}

{{/* Whether the operator serves only namespaces that the webhook exempts; empty where not. */}}
{{- define "rmo.webhookIsBlind" -}}
{{- if and .Values.watchNamespaces (not (without .Values.watchNamespaces .Release.Namespace "kube-system")) }}true{{ end -}}
{{- end -}}

{{/* Helm drops a null only together with the default that it removes. With --reuse-values that default is gone, and the null stays. */}}
{{- define "rmo.dropNulls" -}}
{{- $values := . -}}
{{- range $key, $value := omit $values "global" -}}
{{- if kindIs "invalid" $value -}}
{{- $_ := unset $values $key -}}
{{- else if kindIs "map" $value -}}
{{- include "rmo.dropNulls" $value -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The function merge would also replace false and 0. */}}
{{- define "rmo.addMissing" -}}
{{- $values := first . -}}
{{- range $key, $default := last . -}}
{{- if not (hasKey $values $key) -}}
{{- $_ := set $values $key $default -}}
{{- else if kindIs "map" $default -}}
{{- include "rmo.addMissing" (list (index $values $key) $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Labels or annotations as a YAML map on one line. It is in ASCII, which a JVM reads in every locale, and has no dollar sign, which the
kubelet and Quarkus would take for the start of a variable.
*/}}
{{- define "rmo.metadataMap" -}}
{{- $entries := list -}}
{{- range $key, $value := . -}}
{{- if hasPrefix "redis-maintenance.dev/" $key -}}
{{- fail (printf "createdObjects: %s has the prefix of the operator's own keys. Choose another prefix" $key) -}}
{{- end -}}
{{- $entries = append $entries (printf "%+q: %+q" $key $value | replace "$" "\\x24") -}}
{{- end -}}
{{- printf "{%s}" (join ", " $entries) -}}
{{- end -}}

{{- define "rmo.name" -}}
{{- .Values.nameOverride | default .Chart.Name | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "rmo.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 63 | trimSuffix "-" -}}
{{- else if contains (include "rmo.name" .) .Release.Name -}}
{{- .Release.Name | trunc 63 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "rmo.name" .) | trunc 63 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "rmo.selector" -}}
app.kubernetes.io/name: {{ include "rmo.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "rmo.labels" -}}
{{ include "rmo.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "rmo.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (include "rmo.fullname" .) -}}
{{- end -}}

{{- define "rmo.image" -}}
{{- if not .Values.image.repository -}}
{{- fail "image.repository is empty, so the pods would have no image. Push one with make push IMAGE_NAME=REGISTRY/redis-maintenance-operator, and add --set image.repository=REGISTRY/redis-maintenance-operator" -}}
{{- end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{/* Whether it may close Kubernetes Nodes and make NodeMaintenances; empty where not. */}}
{{- define "rmo.machines" -}}
{{- if or .Values.nodeName.allowed .Values.automatic.enabled }}true{{ end -}}
{{- end -}}

{{/* What the operator needs in each namespace that it serves: one text for the Roles and for the ClusterRole. */}}
{{- define "rmo.rules" -}}
- apiGroups: [redis-maintenance.dev]
  resources: [nodemaintenances]
  verbs: [get, list, watch, patch{{ if include "rmo.machines" . }}, create, delete{{ end }}]
- apiGroups: [redis-maintenance.dev]
  resources: [nodemaintenances/status]
  verbs: [patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch{{ if and (include "rmo.machines" .) .Values.operator.deleteAfterRefusedEviction }}, delete{{ end }}]
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
- apiGroups: [""]
  resources: [events]
  verbs: [create]
{{- if or .Values.statefulSets.get .Values.automatic.enabled }}
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get{{ if .Values.automatic.enabled }}, list, watch{{ end }}]
{{- end }}
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [redis-maintenance]
  verbs: [get, update]
{{- if include "rmo.machines" . }}
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get]
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
{{- end }}
{{- if .Values.automatic.enabled }}
- apiGroups: [redis-maintenance.dev]
  resources: [protectedclusters]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [redis-maintenance.dev]
  resources: [protectedclusters/status]
  verbs: [update]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list]
{{- end }}
{{- end -}}

{{/* One operator serves all namespaces; of those that serve some, each has this one for itself. */}}
{{- define "rmo.nodesRole" -}}
{{- include "rmo.fullname" . }}-nodes{{ if .Values.watchNamespaces }}-{{ .Release.Namespace }}{{ end }}
{{- end -}}

{{/* As the operator reads it: NAME=NAMESPACE/STATEFULSET, with commas between them, and a plus between several StatefulSets of one. */}}
{{- define "rmo.restClusters" -}}
{{- range $i, $c := . }}{{ if $i }},{{ end }}{{ $c.name }}={{ $c.namespace }}/{{ $c.statefulSet | default (join "+" $c.statefulSets) }}{{ end -}}
{{- end -}}

{{- define "rmo.restSecret" -}}
{{- .Values.restApi.certificateSecret | default (printf "%s-rest" (include "rmo.fullname" .)) -}}
{{- end -}}

{{/* The name of the webhook's objects in the operator's namespace. That of a Service has at most 63 characters. */}}
{{- define "rmo.webhook" -}}
{{- include "rmo.fullname" . | trunc 55 | trimSuffix "-" }}-webhook
{{- end -}}

{{/* The name of the webhook's cluster-wide objects. It is made unique in the same way as rmo.nodesRole. */}}
{{- define "rmo.webhookConfiguration" -}}
{{- include "rmo.fullname" . }}-webhook{{ if .Values.watchNamespaces }}-{{ .Release.Namespace }}{{ end }}
{{- end -}}

{{/* The namespaceSelector of both webhooks. */}}
{{- define "rmo.webhookNamespaces" -}}
{{- $selector := .Values.automatic.webhook.namespaceSelector -}}
matchExpressions:
  - { key: kubernetes.io/metadata.name, operator: NotIn, values: {{ list "kube-system" .Release.Namespace | uniq | toJson }} }
  {{- with .Values.watchNamespaces }}
  - { key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }} }
  {{- end }}
  {{- with $selector.matchExpressions }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with $selector.matchLabels }}
matchLabels:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
