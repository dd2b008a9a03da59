# Every value is described by the comment above it; README.md lists them, values.schema.json refuses what is none.

# Namespaces with Redis or Valkey clusters that are served. Empty: all namespaces, with a ClusterRole. Otherwise the operator has a Role in each
# of these and no right in any other. They have to exist: with one that was deleted the operator does not start again, for none of the others either.
watchNamespaces: []

nodeName:
  # Whether `spec.nodeName` may be used: the operator then may get and patch Kubernetes Nodes, in order to cordon them, and create and delete
  # NodeMaintenances.
  allowed: false

nodes:
  # Whether the operator may list Kubernetes Nodes, so that zones and cordons are taken into account. It takes a ClusterRole in namespaced mode too.
  list: true

statefulSets:
  # Whether the operator may get StatefulSets, for the annotation `redis-maintenance.dev/connection` on them; on their pods it needs no right.
  get: true

operator:
  # Whether `spec.overrideGates` is honoured, for those who hold the verb `override` (`policies.create`).
  overrideGates: false
  # From when on a node that is still in maintenance is said to be overdue.
  overdueAfter: 4h
  # Whether servers that all came back at new addresses are introduced to each other again.
  healRestartedClusters: false
  # How many snapshots that were made ahead of one pod are kept, of those that nobody names; 0: all.
  snapshotsKept: 0
  # How long the next process waits when one that was at work is killed; one that ends by itself is not waited for.
  leaseDuration: 15s
  # DEBUG, INFO, WARN or ERROR.
  logLevel: INFO
  # Options of the JVM (`JDK_JAVA_OPTIONS`), in place of the image's own; empty: those.
  javaOptions: ""
  # More environment variables, as in a container.
  extraEnv: []

# Two, so that another goes on when the Kubernetes Node of one goes down; one acts at a time in a namespace, by a Lease there.
replicas: 2

image:
  # Where the image is, with its registry.
  repository: redis-maintenance-operator
  # Empty: the chart's appVersion.
  tag: ""
  # Such as `sha256:…`; counts instead of the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# Names of Secrets for the registry, as `- name: …`.
imagePullSecrets: []

# In place of the chart's name in names of objects.
nameOverride: ""

# In place of release and chart in names of objects.
fullnameOverride: ""

crds:
  # Whether the resource definition is installed and upgraded with this release. One release of a cluster does so.
  create: true
  # Whether it stays when the release is uninstalled. Without it, all NodeMaintenances of the cluster are deleted with the release.
  keep: true

policies:
  # Whether the ValidatingAdmissionPolicies are installed: `spec.nodeName` set, or such a maintenance switched on, only by those who may
  # patch that Node, `spec.overrideGates` set only by those with the verb `override`. One release of a cluster does so.
  create: true

userRoles:
  # Whether ClusterRoles for users are made: to see NodeMaintenances, to edit them, to override gates. One release of a cluster does so.
  create: true
  # Whether the first two are part of the cluster's own roles view, edit and admin. The third never is.
  aggregate: true

serviceAccount:
  # Whether the ServiceAccount is made.
  create: true
  # Its name; empty: as the other objects.
  name: ""
  # Its annotations.
  annotations: {}

rbac:
  # Whether Roles and their bindings are made.
  create: true

# CPU and memory of the operator.
resources:
  requests: { cpu: 50m, memory: 192Mi }
  limits: { memory: 256Mi }

# Of the pod. On OpenShift set `runAsUser` and `runAsGroup` to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile: { type: RuntimeDefault }

# Of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# How long a process may take to end. It lets what it does in slots come to an end for 20 s, so not less than 30.
terminationGracePeriodSeconds: 30

# Annotations of the pods.
podAnnotations: {}

# More labels of the pods.
podLabels: {}

# More labels of all objects.
commonLabels: {}

# Priority of the pods.
priorityClassName: ""

# Which Kubernetes Nodes the pods may run on.
nodeSelector: {}

# Taints that the pods tolerate.
tolerations: []

# Affinity of the pods.
affinity: {}

# How the pods are spread; `labelSelector` is filled in.
topologySpreadConstraints:
  - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway }

podDisruptionBudget:
  # Whether there is a PodDisruptionBudget, for one at a time. It never stands in the way of a drain for good.
  create: true

networkPolicy:
  # Whether there is a NetworkPolicy: nothing but health and metrics can be reached.
  create: true
  # Who may reach them, as `from` of a NetworkPolicy; empty: everyone.
  ingressFrom: []
  # What the operator may reach, as `egress` of a NetworkPolicy; empty: everything. It needs the API server, DNS and the served pods.
  egress: []

monitoring:
  # Whether a PodMonitor has the pods scraped; takes the Prometheus operator's resource definitions, as the next one does.
  podMonitor: false
  # Whether the alerts are installed as a PrometheusRule; each has a page in docs/runbooks.
  rules: false
  # Whether the dashboard is installed, as a ConfigMap that Grafana's sidecar finds by its label.
  dashboard: false
  # More labels of these three, such as those by which a Prometheus chooses what it reads.
  labels: {}
