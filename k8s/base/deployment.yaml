apiVersion: apps/v1
kind: Deployment
metadata: { name: redis-maintenance-operator }
spec:
  replicas: 2
  selector: { matchLabels: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator }
    spec:
      serviceAccountName: redis-maintenance-operator
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 30
      # The user ID is left to the image, because OpenShift assigns its own and rejects any other.
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator } }
      containers:
        - name: operator
          image: redis-maintenance-operator:0.3.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - { name: QUARKUS_LOG_LEVEL, value: INFO }
            - { name: REDIS_MAINTENANCE_OVERRIDE_GATES, value: "false" }
            - { name: REDIS_MAINTENANCE_OVERDUE_AFTER, value: 4h }
            - { name: REDIS_MAINTENANCE_HEAL_RESTARTED_CLUSTERS, value: "true" }
            - { name: REDIS_MAINTENANCE_SNAPSHOTS_KEPT, value: "0" }
            - { name: REDIS_MAINTENANCE_LEASE_DURATION, value: 15s }
            - { name: REDIS_MAINTENANCE_RESCHEDULE_TIMEOUT, value: 10m }
            - { name: REDIS_MAINTENANCE_DELETE_AFTER_REFUSED_EVICTION, value: "true" }
            - { name: REDIS_MAINTENANCE_WAIT_FOR_CLIENTS_SECONDS, value: "0" }
            - { name: REDIS_MAINTENANCE_AUTOMATIC, value: "false" }
            - { name: REDIS_MAINTENANCE_AUTOMATIC_TRIGGERS, value: "Cordon,Removal" }
            - { name: REDIS_MAINTENANCE_AUTOMATIC_CORDON_SECONDS, value: "5" }
            - { name: REDIS_MAINTENANCE_CREATED_LABELS, value: "{}" }
            - { name: REDIS_MAINTENANCE_CREATED_ANNOTATIONS, value: "{}" }
          ports:
            - { name: http, containerPort: 8080 }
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
          resources:
            requests: { cpu: 200m, memory: 320Mi }
            limits: { memory: 512Mi }
