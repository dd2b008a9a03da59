# Every value is described by the comment above it; README.md lists them, values.schema.json refuses what is none.
# A new value also goes into files/added-values.yaml.

# Namespaces that the operator serves. Empty: all, with a ClusterRole. Otherwise it gets a Role in each of them and no permission in
# others. If you delete one of them, the operator warns and serves the others.
watchNamespaces: []

nodeName:
  # Whether `spec.nodeName` may be used, for the maintenance of whole workers. The operator may then get and patch Nodes, create
  # and delete NodeMaintenances, evict and delete pods, and read their volumes and the ResourceQuotas. `automatic.enabled` allows it too.
  allowed: false

automatic:
  # Whether maintenance begins by itself when a worker is drained, for clusters that ask for it with the annotation
  # `redis-maintenance.dev/automatic: "true"` on their StatefulSet or their pods; with the webhook and without `watchNamespaces`, also on
  # their namespace. It includes the rights of `nodeName.allowed`. `auto`: on, unless your values withhold what it needs: `nodes.list`,
  # `statefulSets.get`, or `policies.create` in a release for all namespaces.
  enabled: auto
  # What tells that a worker is about to go: `Cordon`, and `Removal`, which is the taint of an autoscaler or the deletion of its Node.
  triggers: [Cordon, Removal]
  # For how many seconds a cordon has to last before it starts a maintenance. With the webhook, evictions start it instead, so this
  # matters only in the namespaces that the webhook does not see: the operator's and `kube-system`.
  cordonSeconds: 5
  # More keys of taints that count as `Removal`, beside those of the well-known autoscalers.
  removalTaints: []
  webhook:
    # Whether a webhook holds evictions and rolling updates until the pod serves nothing. It needs `automatic.enabled`, and never sees
    # `kube-system` or the operator's own namespace. A cordon alone then starts nothing. `auto`: on with automatic maintenance, unless
    # `watchNamespaces` has only those two namespaces.
    enabled: auto
    # Whether the deletion of a pod, and a change that restarts it in place, waits until the cluster can do without it. If that would
    # destroy the last copy of a shard, it is refused.
    delayDeletions: true
    # For how many seconds an eviction counts that nobody repeats. After that, the cluster is restored.
    requestSeconds: 360
    # Whose pods stay while the webhook does not answer. `Protected`: all that have opted in, always. `Held`: those of a cluster from its
    # first refused eviction or update, or the start of your own maintenance, until its maintenances have ended; its other StatefulSets
    # follow once there is a snapshot. `Never`: nobody's.
    failClosed: Protected
    # What happens to all other pods while the webhook does not answer. `Ignore`: they stop without a handover. `Fail`: evictions and
    # deletions by StatefulSets fail, for all pods that the webhook sees, so narrow it with the next two values.
    failurePolicy: Ignore
    # Limits the webhook to namespaces with these labels, as `matchLabels` and `matchExpressions`. Clusters in others are not protected.
    namespaceSelector: {}
    # Limits the webhook to requests that meet all of these, as `{name: caches, expression: "request.name.startsWith('cache-')"}`.
    matchConditions: []
    # How long the API server waits for the answer to an eviction or an update.
    timeoutSeconds: 3
    # Who may reach its port, as `from` in a NetworkPolicy. Empty: everyone, because the API server's addresses differ between clusters.
    ingressFrom: []
    # More annotations of its two ValidatingWebhookConfigurations. They can override `admissions.enforcer/disabled: "true"`, which keeps
    # AKS from editing them.
    annotations: {}
    # Whether to create the ValidatingAdmissionPolicies that limit what the operator may write into these configurations. Each release
    # has its own.
    createPolicy: true
    certManager:
      # Whether cert-manager issues the certificate. Otherwise the operator does.
      enabled: false
      # An existing issuer that fills `ca.crt`, as `{kind: ClusterIssuer, name: internal}`. Empty: the chart creates a CA.
      issuerRef: {}

# PodDisruptionBudgets that let a pod be evicted only while it serves nothing, each for one cluster, in place of the cluster's own budget:
# `{name: cache, namespace: cache, matchLabels: {app: cache}}`. The operator must serve that namespace.
drainBudgets: []

nodes:
  # Whether the operator may list Nodes, in order to consider zones and cordons. This needs a ClusterRole even with
  # watchNamespaces.
  list: true

statefulSets:
  # Whether the operator may get StatefulSets, for the annotation `redis-maintenance.dev/connection`. Annotations of pods need no
  # permission.
  get: true

operator:
  # Whether `spec.overrideGates` may override safety checks, for users with the verb `override`.
  overrideGates: false
  # After this time in maintenance, a node is reported as overdue.
  overdueAfter: 4h
  # Whether the operator reconnects the servers of a cluster whose pods have all restarted with new addresses.
  healRestartedClusters: true
  # How many snapshots that were created in advance are kept per pod, not counting those that a NodeMaintenance names. 0: all.
  snapshotsKept: 0
  # After this time, another operator pod continues the work of one that was killed.
  leaseDuration: 15s
  # How long a pod that has to move may wait for a new worker, in automatic maintenances or with an autoscaler. `0s`: a pod is
  # evicted only if a present worker fits.
  rescheduleTimeout: 10m
  # Whether the operator deletes a pod that serves nothing if a PodDisruptionBudget keeps refusing its eviction. Automatic maintenances
  # never do. If false, the operator has no permission to delete pods.
  deleteAfterRefusedEviction: true
  # How long a pod is held back while clients still send commands to it. It applies to automatic maintenances, and to others without
  # `spec.waitForClientsSeconds`. 0: only warn.
  waitForClientsSeconds: 0
  # DEBUG, INFO, WARN or ERROR.
  logLevel: INFO
  # JVM options (`JDK_JAVA_OPTIONS`). They replace the defaults of the image; leave empty to keep them.
  javaOptions: ""
  # More environment variables, as in a container.
  extraEnv: []

createdObjects:
  # Labels of everything that the operator creates while it runs: snapshots, Leases, NodeMaintenances and events. The prefix
  # `redis-maintenance.dev/` is reserved.
  labels: {}
  # Annotations of the same objects.
  annotations: {}

# Number of operator pods. One acts at a time in each namespace; the other continues if its worker goes down.
replicas: 2

# Whether the pods use the network of their workers, for an API server that cannot reach pod addresses. Each pod then needs a worker of
# its own, on which `ports` are free.
hostNetwork: false

ports:
  # The port of health checks and metrics.
  http: 8080
  # The port of the webhook. Its Service keeps 443.
  webhook: 8443
  # The port of the REST API. Its Services keep 9443.
  rest: 9443

image:
  # Image name with its registry. The chart's folder needs it, and the package of a release has it.
  repository: ""
  # Empty: the appVersion of the chart.
  tag: ""
  # Such as `sha256:…`. Replaces the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# Names of Secrets for the registry, as `- name: …`.
imagePullSecrets: []

# Replaces the chart name in the names of objects.
nameOverride: ""

# Replaces release and chart name in the names of objects.
fullnameOverride: ""

crds:
  # Whether this release installs and upgrades the two CRDs. Only one release per cluster should.
  create: true
  # Whether the CRD of NodeMaintenance stays when the release is uninstalled. Otherwise all NodeMaintenances of the cluster are deleted
  # with it. The CRD of ProtectedCluster never stays.
  keep: true

policies:
  # Whether to install the ValidatingAdmissionPolicies that keep users from gaining rights through the operator: over workers, Secrets,
  # safety checks and its records. Only one release per cluster should.
  create: true

userRoles:
  # Whether to create ClusterRoles for users: to view NodeMaintenances and ProtectedClusters, to edit NodeMaintenances, and to override
  # safety checks. Only one release per cluster should.
  create: true
  # Whether the first two are aggregated to the roles view, edit and admin. The third never is.
  aggregate: true

serviceAccount:
  # Whether to create the ServiceAccount.
  create: true
  # Its name. Empty: the same as of the other objects.
  name: ""
  # Its annotations.
  annotations: {}

rbac:
  # Whether to create the Roles of the operator and their bindings.
  create: true

# CPU and memory of the operator.
resources:
  requests: { cpu: 200m, memory: 320Mi }
  limits: { memory: 512Mi }

# Security context of the pods. On OpenShift set `runAsUser` and `runAsGroup` to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile: { type: RuntimeDefault }

# Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# At least 30: a terminated operator answers as a webhook for 5 more seconds, and finishes slot migrations for up to 20.
terminationGracePeriodSeconds: 30

# Annotations of the pods.
podAnnotations: {}

# More labels of the pods.
podLabels: {}

# More labels of all objects.
commonLabels: {}

# Priority of the pods.
priorityClassName: ""

# Workers on which the pods may run.
nodeSelector: {}

# Taints that the pods tolerate.
tolerations: []

# Affinity of the pods.
affinity: {}

# How the pods are spread. `labelSelector` is added.
topologySpreadConstraints:
  - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway }

podDisruptionBudget:
  # Whether to create a PodDisruptionBudget that allows one unavailable pod. It never blocks a drain for good.
  create: true

networkPolicy:
  # Whether to create a NetworkPolicy that only admits traffic to health, metrics, the webhook and the REST API.
  create: true
  # Who may reach health and metrics, as `from` in a NetworkPolicy. Empty: everyone.
  ingressFrom: []
  # What the operator may reach, as `egress` in a NetworkPolicy. Empty: everything. It needs the API server, DNS and the Redis pods.
  egress: []

restApi:
  # Redis clusters for which the operator serves the REST API of Redis Enterprise. Empty: the API is off, and opens no port.
  # `{ name: cache-api, namespace: cache, statefulSet: cache }` creates the Service `cache-api` in the operator's namespace, for the
  # StatefulSet `cache`. For a cluster of several StatefulSets, list them in `statefulSets`.
  clusters: []
  # Name of a Secret of type `kubernetes.io/tls` with the API's certificate. Empty: the operator makes a self-signed one.
  certificateSecret: ""
  # Who may reach the API, as `from` in a NetworkPolicy. Empty: everyone. Each request needs a Kubernetes token in any case.
  ingressFrom: []

monitoring:
  # Whether to create a PodMonitor. This and the next value need the CRDs of the Prometheus operator.
  podMonitor: false
  # Whether to create a PrometheusRule with the alerts. docs/troubleshooting.md explains each.
  rules: false
  # Whether to create a ConfigMap with the dashboard, which the sidecar of Grafana finds by its label.
  dashboard: false
  # More labels for these three, for example those by which your Prometheus selects them.
  labels: {}
