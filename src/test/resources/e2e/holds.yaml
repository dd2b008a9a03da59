# Servers whose variables make them crash, start slowly or need a password. An exporter runs on while its server is down.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${SET}, labels: { app: ${APP} } }
spec:
  serviceName: ${APP}
  replicas: ${PODS}
  ordinals: { start: ${FIRST} }
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: ${APP}, set: ${SET} } }
  template:
    metadata: { labels: { app: ${APP}, set: ${SET} } }
    spec:
      terminationGracePeriodSeconds: 5
      securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999, runAsNonRoot: true }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: ${APP} } }
      containers:
        - name: server
          image: ${IMAGE}
          imagePullPolicy: IfNotPresent
          env: [${ENV}]
          command: [sh, -fc]
          args:
            - |
              if [ -e /data/broken ] && [ -z "$CURED" ]; then exit 1; fi
              if [ -n "$DELAY" ]; then sleep $DELAY; fi
              exec valkey-server --cluster-enabled yes --appendonly yes --dir /data --protected-mode no --cluster-node-timeout 5000 ${OPTIONS}
          ports: [{ name: client, containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tls, mountPath: /tls }]
        - { name: exporter, image: "localhost/pause:1", imagePullPolicy: IfNotPresent }
      volumes: [{ name: tls, secret: { secretName: "${APP}-tls", optional: true } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { ${STORAGE} accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
