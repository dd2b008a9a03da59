# Lets only those set spec.overrideGates who hold the verb "override" on nodemaintenances (Kubernetes 1.30 and later; no webhook). Apply it before
# the operator is run with redis-maintenance.override-gates=true. OverrideIT tries it on a real API server.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-override
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference unless the defaults of the API server are written out here.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { apiGroups: [redis-maintenance.dev], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [nodemaintenances], scope: "*" }
  variables:
    - { name: wanted, expression: "has(object.spec.overrideGates) ? object.spec.overrideGates : []" }
    - { name: had, expression: "oldObject != null && has(oldObject.spec.overrideGates) ? oldObject.spec.overrideGates : []" }
    - { name: acts, expression: "(!has(object.spec.mode) || !(object.spec.mode in ['Off', 'Leave'])) && (!has(object.spec.dryRun) || !object.spec.dryRun)" }
    - name: acted
      expression: >-
        oldObject != null && (!has(oldObject.spec.mode) || !(oldObject.spec.mode in ['Off', 'Leave'])) && (!has(oldObject.spec.dryRun) || !oldObject.spec.dryRun)
    - name: retries
      expression: >-
        oldObject != null && has(oldObject.spec.giveUpWhenRefused) && oldObject.spec.giveUpWhenRefused
        && !(has(oldObject.status) && has(oldObject.status.since)) && object.spec != oldObject.spec
    # an override is granted for one maintenance, so whoever starts another with the same resource sets it anew
    - { name: granted, expression: "variables.acts && (!variables.acted || variables.retries) ? [] : variables.had" }
  validations:
    # who changes something else of a request does not set what somebody else has set
    - expression: >-
        variables.wanted.all(gate, gate in variables.granted) || authorizer.group('redis-maintenance.dev').resource('nodemaintenances')
        .namespace(object.metadata.namespace).name(object.metadata.name).check('override').allowed()
      reason: Forbidden
      message: "spec.overrideGates passes over safety gates: whoever sets it, or starts a maintenance that has it, needs the verb override on nodemaintenances.redis-maintenance.dev"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-override
spec:
  policyName: redis-maintenance-override
  validationActions: [Deny]
