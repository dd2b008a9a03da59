{{- include "rmo.defaults" . -}}
{{- $webhook := .Values.automatic.webhook }}
{{- $ports := list (int .Values.ports.http) }}
{{- if $webhook.enabled }}{{ $ports = append $ports (int .Values.ports.webhook) }}{{ end }}
{{- if .Values.restApi.clusters }}{{ $ports = append $ports (int .Values.ports.rest) }}{{ end }}
{{- if ne (len $ports) (len (uniq $ports)) }}
{{- fail "ports: two servers of the operator have the same port. Give ports.http, ports.webhook and ports.rest different numbers" }}
{{- end }}
{{- $certManager := and $webhook.enabled $webhook.certManager.enabled -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "rmo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rmo.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if .Values.hostNetwork }}
  # An old pod must free its worker's ports first. With as many workers as pods, an additional pod would stay pending.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  {{- end }}
  selector:
    matchLabels:
      {{- include "rmo.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "rmo.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "rmo.serviceAccount" . }}
      automountServiceAccountToken: true
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - labelSelector:
            matchLabels:
              {{- include "rmo.selector" $ | nindent 14 }}
          {{- toYaml (omit . "labelSelector") | nindent 10 }}
        {{- end }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "rmo.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          env:
            {{- with .Values.watchNamespaces }}
            - name: QUARKUS_OPERATOR_SDK_NAMESPACES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- /* A default port gets no variable, because a release may already set that in operator.extraEnv. */}}
            {{- if ne (int .Values.ports.http) 8080 }}
            - name: QUARKUS_HTTP_PORT
              value: {{ .Values.ports.http | int | quote }}
            {{- end }}
            {{- if and $webhook.enabled (ne (int .Values.ports.webhook) 8443) }}
            - name: REDIS_MAINTENANCE_WEBHOOK_PORT
              value: {{ .Values.ports.webhook | int | quote }}
            {{- end }}
            {{- if and .Values.restApi.clusters (ne (int .Values.ports.rest) 9443) }}
            - name: REDIS_MAINTENANCE_REST_PORT
              value: {{ .Values.ports.rest | int | quote }}
            {{- end }}
            {{- with .Values.operator }}
            - name: QUARKUS_LOG_LEVEL
              value: {{ .logLevel | quote }}
            - name: REDIS_MAINTENANCE_OVERRIDE_GATES
              value: {{ .overrideGates | quote }}
            - name: REDIS_MAINTENANCE_OVERDUE_AFTER
              value: {{ .overdueAfter | quote }}
            - name: REDIS_MAINTENANCE_HEAL_RESTARTED_CLUSTERS
              value: {{ .healRestartedClusters | quote }}
            - name: REDIS_MAINTENANCE_SNAPSHOTS_KEPT
              value: {{ .snapshotsKept | int | quote }}
            - name: REDIS_MAINTENANCE_LEASE_DURATION
              value: {{ .leaseDuration | quote }}
            - name: REDIS_MAINTENANCE_RESCHEDULE_TIMEOUT
              value: {{ .rescheduleTimeout | quote }}
            - name: REDIS_MAINTENANCE_DELETE_AFTER_REFUSED_EVICTION
              value: {{ .deleteAfterRefusedEviction | quote }}
            - name: REDIS_MAINTENANCE_WAIT_FOR_CLIENTS_SECONDS
              value: {{ .waitForClientsSeconds | int | quote }}
            - name: REDIS_MAINTENANCE_AUTOMATIC
              value: {{ $.Values.automatic.enabled | quote }}
            - name: REDIS_MAINTENANCE_AUTOMATIC_TRIGGERS
              value: {{ join "," $.Values.automatic.triggers | quote }}
            - name: REDIS_MAINTENANCE_AUTOMATIC_CORDON_SECONDS
              value: {{ $.Values.automatic.cordonSeconds | int | quote }}
            {{- with $.Values.automatic.removalTaints }}
            - name: REDIS_MAINTENANCE_AUTOMATIC_REMOVAL_TAINTS
              value: {{ join "," . | quote }}
            {{- end }}
            {{- if $webhook.enabled }}
            - name: REDIS_MAINTENANCE_WEBHOOK_ENABLED
              value: "true"
            - name: REDIS_MAINTENANCE_WEBHOOK_REQUEST_SECONDS
              value: {{ $webhook.requestSeconds | int | quote }}
            - name: REDIS_MAINTENANCE_WEBHOOK_FAIL_CLOSED
              value: {{ $webhook.failClosed | quote }}
            - name: REDIS_MAINTENANCE_WEBHOOK_NAMESPACE
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } }
            - name: REDIS_MAINTENANCE_WEBHOOK_CONFIGURATION
              value: {{ include "rmo.webhookConfiguration" $ }}
            - name: REDIS_MAINTENANCE_WEBHOOK_SERVICE
              value: {{ include "rmo.webhook" $ }}
            - name: REDIS_MAINTENANCE_WEBHOOK_SECRET
              value: {{ include "rmo.webhook" $ }}
            {{- end }}
            {{- if $certManager }}
            - name: REDIS_MAINTENANCE_WEBHOOK_CERTIFICATE
              value: /etc/redis-maintenance/webhook
            {{- end }}
            - name: REDIS_MAINTENANCE_CREATED_LABELS
              value: {{ include "rmo.metadataMap" $.Values.createdObjects.labels | quote }}
            - name: REDIS_MAINTENANCE_CREATED_ANNOTATIONS
              value: {{ include "rmo.metadataMap" $.Values.createdObjects.annotations | quote }}
            {{- with .javaOptions }}
            - name: JDK_JAVA_OPTIONS
              value: {{ . | quote }}
            {{- end }}
            {{- with .extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- end }}
            {{- with .Values.restApi.clusters }}
            - name: REDIS_MAINTENANCE_REST_CLUSTERS
              value: {{ include "rmo.restClusters" . | quote }}
            {{- end }}
          ports:
            - name: http
              containerPort: {{ .Values.ports.http | int }}
            {{- if .Values.restApi.clusters }}
            - name: rest
              containerPort: {{ .Values.ports.rest | int }}
            {{- end }}
            {{- if $webhook.enabled }}
            - name: webhook
              containerPort: {{ .Values.ports.webhook | int }}
            {{- end }}
          # 15 minutes to start and 3 to answer: on a saturated worker, a restart only begins the same work again
          startupProbe:
            httpGet: { path: /q/health/started, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450
          livenessProbe:
            httpGet: { path: /q/health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 18
          readinessProbe:
            httpGet: { path: /q/health/ready, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
      {{- /* The pod has no emptyDir, because kubectl drain and cluster-autoscaler refuse to evict a pod with one. */}}
      {{- if or .Values.restApi.clusters $certManager }}
          volumeMounts:
            {{- if .Values.restApi.clusters }}
            - name: rest
              mountPath: /etc/redis-maintenance/rest
              readOnly: true
            {{- end }}
            {{- if $certManager }}
            - name: webhook
              mountPath: /etc/redis-maintenance/webhook
              readOnly: true
            {{- end }}
      volumes:
        {{- if .Values.restApi.clusters }}
        - name: rest
          secret:
            secretName: {{ include "rmo.restSecret" . }}
        {{- end }}
        {{- if $certManager }}
        - name: webhook
          secret:
            secretName: {{ include "rmo.webhook" . }}-tls
        {{- end }}
      {{- end }}
