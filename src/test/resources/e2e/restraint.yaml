# Servers with any kind of volume, or without one. They run as root, because the kubelet gives a hostPath volume to no other user.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${NAME}, labels: { case: ${NAME} } }
spec:
  serviceName: ${NAME}
  replicas: ${PODS}
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: ${NAME} } }
  template:
    metadata: { labels: { app: ${NAME}, case: ${NAME} } }
    spec:
      terminationGracePeriodSeconds: 5
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: ${NAME} } }
      containers:
        - name: server
          image: ${IMAGE}
          imagePullPolicy: IfNotPresent
          env: [${ENV}]
          command: [sh, -fc]
          args:
            - |
              [ ! -e /data/broken ] || exit 1
              exec ${PROGRAM} --cluster-enabled yes --dir /data --protected-mode no --cluster-node-timeout 5000 \
                --save "" --rdb-del-sync-files yes --repl-diskless-sync-delay 0 ${OPTIONS}
          ports: [{ name: client, containerPort: 6379 }]
          readinessProbe: { ${PROBE}, periodSeconds: 2 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          resizePolicy: [${RESIZE}]
          volumeMounts: [${MOUNTS}]
      volumes: [${VOLUMES}]
  volumeClaimTemplates: [${CLAIMS}]
