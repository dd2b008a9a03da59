# Pods without a server. The one that BROKEN names is not ready, until it is made from another template.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${SET} }
spec:
  serviceName: ${SET}
  replicas: ${PODS}
  ordinals: { start: ${FIRST} }
  podManagementPolicy: ${POLICY}
  updateStrategy: { rollingUpdate: { partition: ${PARTITION} } }
  selector: { matchLabels: { app: ${SET} } }
  template:
    metadata: { labels: { app: ${SET}, version: ${VERSION} } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: valkey/valkey:9.1
          imagePullPolicy: IfNotPresent
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          command: [sh, -c, 'test $POD != ${BROKEN} && exec valkey-server --protected-mode no']
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 }
