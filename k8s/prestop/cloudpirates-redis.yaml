# Values for CloudPirates' chart redis with architecture=cluster. The hook reads the password from the chart's own variable.
customScripts:
  preStop: { enabled: true, command: [sh, /prestop/prestop.sh] }
extraVolumeMounts: [{ name: prestop, mountPath: /prestop, readOnly: true }]
extraVolumes: [{ name: prestop, configMap: { name: redis-prestop } }]
