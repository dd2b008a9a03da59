{{- include "rmo.defaults" . -}}
{{- if .Values.automatic.webhook.enabled }}
{{- $webhook := .Values.automatic.webhook }}
{{- $configuration := include "rmo.webhookConfiguration" . }}
{{- if not .Values.automatic.enabled }}
{{- fail "automatic.webhook.enabled needs automatic.enabled, because the webhook starts automatic maintenances. Set automatic.enabled=true" }}
{{- end }}
{{- if include "rmo.webhookIsBlind" . }}
{{- fail (printf "The webhook would protect nothing: it exempts kube-system and the operator's own namespace %s, and watchNamespaces has no other. Install the operator in a namespace of its own, or use drainBudgets" .Release.Namespace) }}
{{- end }}
{{- if and $webhook.certManager.issuerRef (not $webhook.certManager.enabled) }}
{{- fail "automatic.webhook.certManager.issuerRef has no effect without cert-manager. Set automatic.webhook.certManager.enabled=true" }}
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $configuration }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
  annotations:
    {{- /* AKS otherwise extends namespaceSelector and then owns it, so that a server-side apply fails. */}}
    {{- $own := dict "admissions.enforcer/disabled" "true" }}
    {{- if $webhook.certManager.enabled }}
    {{- $_ := set $own "cert-manager.io/inject-ca-from" (printf "%s/%s" .Release.Namespace (include "rmo.webhook" .)) }}
    {{- end }}
    {{- toYaml (mergeOverwrite $own $webhook.annotations) | nindent 4 }}
# Fields that the API server would default are written out, so that a GitOps tool finds them as they are in Git.
webhooks:
  - name: disruptions.redis-maintenance.dev
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: {{ $webhook.failurePolicy }}
    timeoutSeconds: {{ $webhook.timeoutSeconds | int }}
    matchPolicy: Equivalent
    objectSelector: {}
    # The operator writes caBundle and service.path. An upgrade keeps them as long as they are not set here.
    clientConfig:
      service: { name: {{ include "rmo.webhook" . }}, namespace: {{ .Release.Namespace | quote }}, port: 443 }
    rules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction], scope: Namespaced }
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced }
    namespaceSelector:
      {{- include "rmo.webhookNamespaces" . | nindent 6 }}
    matchConditions:
      - name: redis-maintenance.dev/eviction-or-statefulset-controller
        expression: >-
          request.operation != 'DELETE' || request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
      # The permission tells the operator from a namesake in another namespace. kustomize cannot write a namespace into an expression.
      # The operator's dry runs do reach the webhook, because they show whether a cluster is protected.
      - name: redis-maintenance.dev/not-the-operator
        expression: >-
          request.dryRun || !(request.userInfo.username.endsWith(':{{ include "rmo.serviceAccount" . }}')
          && authorizer.group('admissionregistration.k8s.io').resource('validatingwebhookconfigurations')
          .name('{{ $configuration }}').check('patch').allowed())
      {{- with $webhook.matchConditions }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  {{- if $webhook.delayDeletions }}
  # It always fails open, because it also sees servers that have not opted in. The second configuration gets a copy for the others.
  - name: deletions.redis-maintenance.dev
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: Ignore
    timeoutSeconds: 9
    matchPolicy: Equivalent
    objectSelector: {}
    clientConfig:
      service: { name: {{ include "rmo.webhook" . }}, namespace: {{ .Release.Namespace | quote }}, port: 443 }
    rules:
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced }
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods, pods/resize], scope: Namespaced }
    namespaceSelector:
      {{- include "rmo.webhookNamespaces" . | nindent 6 }}
    matchConditions:
      # The StatefulSet controller has the first webhook. The other controllers remove pods whose namespace, owner or worker is gone.
      - name: redis-maintenance.dev/graceful-deletion-or-restart
        expression: >-
          !request.dryRun && (request.operation == 'DELETE'
          ? !has(request.options.gracePeriodSeconds) || request.options.gracePeriodSeconds != 0
          || oldObject.spec.terminationGracePeriodSeconds == 0
          : has(request.subResource) && request.subResource == 'resize'
          ? object.spec.containers.exists(c, has(c.resizePolicy) && c.resizePolicy.exists(p, p.restartPolicy == 'RestartContainer'))
          : object.spec.containers.map(c, c.image) != oldObject.spec.containers.map(c, c.image))
          && !request.userInfo.username.startsWith('system:node:') && !request.userInfo.username.matches(
          '^system:serviceaccount:kube-system:((statefulset|namespace)-controller|(generic|pod)-garbage-collector)$')
          && !(request.userInfo.username.endsWith(':{{ include "rmo.serviceAccount" . }}')
          && authorizer.group('admissionregistration.k8s.io').resource('validatingwebhookconfigurations')
          .name('{{ $configuration }}').check('patch').allowed())
      # A pod does not show that its StatefulSet has opted in, so each pod of a StatefulSet counts.
      - name: redis-maintenance.dev/running-server
        expression: >-
          !has(oldObject.metadata.deletionTimestamp) && has(oldObject.status.podIP) && oldObject.status.phase in ['Pending', 'Running']
          && ((has(oldObject.metadata.annotations) && 'redis-maintenance.dev/automatic' in oldObject.metadata.annotations)
          || (has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o, o.kind == 'StatefulSet'))
          || oldObject.spec.containers.exists(c, c.image.matches('(redis|valkey)[^/]*$')
          || (has(c.ports) && c.ports.exists(p, p.containerPort == 6379 || (has(p.name) && p.name.matches('redis|valkey'))))
          || (has(c.command) && c.command.exists(word, word.matches('(redis|valkey)-server|^--cluster-enabled')))
          || (has(c.args) && c.args.exists(word, word.matches('(redis|valkey)-server|^--cluster-enabled')))))
      {{- with $webhook.matchConditions }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  {{- end }}
---
# The operator lists here the pods that must stay if a call fails. It has no key webhooks here, so that an upgrade keeps the contents.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $configuration }}-held
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
  annotations:
    {{- toYaml (mergeOverwrite (dict "admissions.enforcer/disabled" "true") $webhook.annotations) | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rmo.webhook" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "rmo.selector" . | nindent 4 }}
  ports:
    - { name: https, port: 443, targetPort: webhook, protocol: TCP }
---
# The operator fills it. It has no key data here, so that an upgrade keeps the contents.
apiVersion: v1
kind: Secret
type: Opaque
metadata:
  name: {{ include "rmo.webhook" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
{{- end }}
