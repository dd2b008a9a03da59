# Adds the hook to a StatefulSet whose container is named server: kubectl patch statefulset NAME --patch-file statefulset-patch.yaml
spec:
  template:
    spec:
      containers:
        - name: server
          lifecycle: { preStop: { exec: { command: [sh, /prestop/prestop.sh] } } }
          volumeMounts: [{ name: prestop, mountPath: /prestop, readOnly: true }]
      volumes: [{ name: prestop, configMap: { name: redis-prestop } }]
