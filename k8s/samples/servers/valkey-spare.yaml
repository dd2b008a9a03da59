# Two empty nodes that can join the cluster of valkey-cluster.yaml as spares. docs/spare-node.md explains it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cache-spare
  # The spare needs the same protection as the other nodes, because it holds a shard's data while it is in use.
  annotations: { redis-maintenance.dev/automatic: "true" }
spec:
  serviceName: cache-spare
  replicas: 2
  selector: { matchLabels: { app: cache-spare } }
  template:
    metadata: { labels: { app: cache-spare } }
    spec:
      securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999, runAsNonRoot: true }
      affinity:
        # The spare prefers a worker without other nodes, because it cannot help in the maintenance of its own worker.
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: cache } } } }
            - { weight: 50, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: cache-spare } } } }
      containers:
        # The image, the settings and the memory are those of the other nodes, because the spare may replace any of them.
        - name: server
          image: valkey/valkey:9.1
          imagePullPolicy: IfNotPresent
          args: [valkey-server, --cluster-enabled, "yes", --appendonly, "yes", --dir, /data, --protected-mode, "no",
                 --cluster-node-timeout, "5000"]
          ports: [{ name: client, containerPort: 6379 }]
          readinessProbe: { exec: { command: [valkey-cli, ping] }, periodSeconds: 2 }
          resources: { requests: { cpu: 50m, memory: 64Mi }, limits: { memory: 256Mi } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: cache-spare }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: cache-spare }, ports: [{ name: client, port: 6379 }] }
