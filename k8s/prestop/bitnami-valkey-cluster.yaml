# Values for Bitnami's chart valkey-cluster. The hook reads the port, the password and the TLS files from the chart's own variables.
valkey:
  lifecycleHooks: { preStop: { exec: { command: [sh, /prestop/prestop.sh] } } }
  extraVolumeMounts: [{ name: prestop, mountPath: /prestop, readOnly: true }]
  extraVolumes: [{ name: prestop, configMap: { name: redis-prestop } }]
