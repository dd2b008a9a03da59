# The sample cluster in any size, without persistence, and with a probe that starts no process.
apiVersion: v1
kind: Service
metadata: { name: ${NAME} }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { cluster: ${NAME} }, ports: [{ name: client, port: 6379 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${NAME} }
spec:
  serviceName: ${NAME}
  replicas: ${PODS}
  podManagementPolicy: Parallel
  selector: { matchLabels: { cluster: ${NAME} } }
  template:
    metadata: { labels: { app: ${APP}, cluster: ${NAME} } }
    spec:
      securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999, runAsNonRoot: true }
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${WORKERS}] }] }]
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { cluster: ${NAME} } }
      containers:
        - name: server
          image: valkey/valkey:9.1
          imagePullPolicy: IfNotPresent
          args: [valkey-server, --cluster-enabled, "yes", --dir, /data, --protected-mode, "no", --cluster-node-timeout, "5000",
                 --appendonly, "no", --save, "", --rdb-del-sync-files, "yes"]
          ports: [{ name: client, containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          # The hook acts only in a container that has this file, so that the same pods serve the operator and the hook.
          lifecycle: { preStop: { exec: { command: [sh, -c, "[ ! -e ${HOOK_SWITCH} ] || exec sh /prestop/prestop.sh"] } } }
          resources: { requests: { cpu: 50m, memory: 64Mi }, limits: { memory: ${MEMORY} } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: prestop, mountPath: /prestop, readOnly: true }]
      volumes: [{ name: prestop, configMap: { name: prestop } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { ${STORAGE_CLASS}accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ${NAME} }
spec: { maxUnavailable: ${BUDGET}, selector: { matchLabels: { cluster: ${NAME} } } }
