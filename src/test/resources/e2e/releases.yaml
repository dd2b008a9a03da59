# Six servers that keep their node IDs on a volume, and their keys only if the options say so.
# A file in /faults keeps a server from starting, or from stopping. That directory ends with its pod.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${NAME}, labels: { app: ${NAME} } }
spec:
  serviceName: ${NAME}
  replicas: 6
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: ${NAME} } }
  template:
    metadata: { labels: { app: ${NAME} } }
    spec:
      terminationGracePeriodSeconds: 120
      securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999, runAsNonRoot: true }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: ${NAME} } }
      containers:
        - name: server
          image: valkey/valkey:9.1
          imagePullPolicy: IfNotPresent
          command: [sh, -ec]
          args:
            - |
              [ ! -e /faults/crash ] || exit 1
              mkdir -p /data/server
              exec valkey-server --cluster-enabled yes --dir /data/server --protected-mode no --cluster-node-timeout 5000 \
                --save "" --rdb-del-sync-files yes --repl-diskless-sync-delay 0 --appendonly ${APPEND_ONLY}
          ports: [{ name: client, containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          lifecycle: { preStop: { exec: { command: [sh, -c, "while [ -e /faults/slow-stop ]; do sleep 1; done"] } } }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: faults, mountPath: /faults }]
        ${SIDECAR}
      volumes: [{ name: faults, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { ${STORAGE_CLASS}accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
