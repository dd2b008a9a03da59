# The client: test classes in the operator's own image, not on a Node that is drained.
apiVersion: v1
kind: Pod
metadata: { name: ${NAME}-traffic, labels: { app: ${NAME}-traffic } }
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule }]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{ matchFields: [${ELSEWHERE}] }]
  containers:
    - name: traffic
      image: ${OPERATOR_IMAGE}
      imagePullPolicy: IfNotPresent
      command: [${JAVA}, -cp, "/traffic/*:/app/lib/main/*:/app/lib/boot/*", dev.redismaintenance.tools.e2e.LiveTraffic]
      args: ["${SEEDS}", "${OPERATIONS}", "${MEGABYTES}"]
      env:
        # names are looked up again after a second, since pods come back at new addresses
        - { name: JDK_JAVA_OPTIONS, value: "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx192m -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=0" }
        ${CLIENT_ENV}
      # The client uses about 80m, and 360m at its start (measured). If busy neighbours stop it, that counts as a pause of the servers.
      resources: { requests: { cpu: 400m, memory: 256Mi }, limits: { memory: 512Mi } }
      volumeMounts: [{ name: tmp, mountPath: /tmp }, { name: traffic, mountPath: /traffic }${CLIENT_MOUNT}]
  volumes: [{ name: tmp, emptyDir: {} }, { name: traffic, configMap: { name: traffic } }${CLIENT_VOLUME}]
