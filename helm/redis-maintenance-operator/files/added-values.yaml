# The defaults of all values that the first release did not have. helm upgrade --reuse-values replaces values.yaml by the values of the
# installed release, so the templates take what is missing from here. UpgradeValuesTest compares this file with values.yaml.
automatic:
  enabled: auto
  triggers: [Cordon, Removal]
  cordonSeconds: 5
  removalTaints: []
  webhook:
    enabled: auto
    delayDeletions: true
    requestSeconds: 360
    failClosed: Protected
    failurePolicy: Ignore
    namespaceSelector: {}
    matchConditions: []
    timeoutSeconds: 3
    ingressFrom: []
    annotations: {}
    createPolicy: true
    certManager:
      enabled: false
      issuerRef: {}
operator:
  rescheduleTimeout: 10m
  deleteAfterRefusedEviction: true
  waitForClientsSeconds: 0
drainBudgets: []
createdObjects:
  labels: {}
  annotations: {}
restApi:
  clusters: []
  certificateSecret: ""
  ingressFrom: []
hostNetwork: false
ports:
  http: 8080
  webhook: 8443
  rest: 9443
