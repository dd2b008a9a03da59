# Lets only those create a NodeMaintenance with nodeName, or switch one on, who may patch that Kubernetes Node (Kubernetes 1.30 and later; no webhook):
# the operator cordons it for them, so that without this a user of one namespace could close a machine to all. NodePolicyIT tries it on a real API server.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-node
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference unless the defaults of the API server are written out here.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      # the target cannot be changed later
      - { apiGroups: [redis-maintenance.dev], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [nodemaintenances], scope: "*" }
  variables:
    - { name: acts, expression: "(!has(object.spec.mode) || !(object.spec.mode in ['Off', 'Leave'])) && (!has(object.spec.dryRun) || !object.spec.dryRun)" }
    - name: acted
      expression: >-
        oldObject != null && (!has(oldObject.spec.mode) || !(oldObject.spec.mode in ['Off', 'Leave'])) && (!has(oldObject.spec.dryRun) || !oldObject.spec.dryRun)
    # one that is given up starts again with any change of its spec; until it has begun, the refusal may be on its way
    - name: retries
      expression: >-
        oldObject != null && has(oldObject.spec.giveUpWhenRefused) && oldObject.spec.giveUpWhenRefused
        && !(has(oldObject.status) && has(oldObject.status.since)) && object.spec != oldObject.spec
    - { name: evicts, expression: "has(object.spec.evictPods) ? object.spec.evictPods : 'WhenNeeded'" }
    - { name: evicted, expression: "oldObject != null && has(oldObject.spec.evictPods) ? oldObject.spec.evictPods : 'WhenNeeded'" }
    - name: automatic
      expression: >-
        has(object.metadata.labels) && 'redis-maintenance.dev/automatic' in object.metadata.labels
        && object.metadata.labels['redis-maintenance.dev/automatic'] == 'true'
    - name: wasAutomatic
      expression: >-
        oldObject != null && has(oldObject.metadata.labels) && 'redis-maintenance.dev/automatic' in oldObject.metadata.labels
        && oldObject.metadata.labels['redis-maintenance.dev/automatic'] == 'true'
  validations:
    # the operator creates an automatic one with its own rights and never cordons for it; without the label it would
    - expression: "!has(object.spec.nodeName) || oldObject == null || variables.automatic == variables.wasAutomatic"
      reason: Forbidden
      message: "the label redis-maintenance.dev/automatic records who created this NodeMaintenance and cannot be changed: create another one"
    # on UPDATE: whoever takes the machine out again, or changes something else, does not close it
    - expression: >-
        !has(object.spec.nodeName) || (oldObject != null && (!variables.acts || (variables.acted && !variables.retries)))
        || authorizer.group('').resource('nodes').name(object.spec.nodeName).check('patch').allowed()
      reason: Forbidden
      message: "spec.nodeName cordons the worker: whoever sets it, switches it on, or changes it before it has begun with giveUpWhenRefused, needs the verb patch on that Node; or name single pods with podName"
    # the operator evicts with its own permissions, also on the way back, and deletes a pod whose budget keeps refusing
    - expression: >-
        !has(object.spec.nodeName) || oldObject == null || variables.evicts == 'Never' || variables.evicts == variables.evicted
        || authorizer.group('').resource('nodes').name(object.spec.nodeName).check('patch').allowed()
      reason: Forbidden
      message: "spec.evictPods has pods evicted: whoever changes it, except to Never, needs the verb patch on that Node"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-node
spec:
  policyName: redis-maintenance-node
  validationActions: [Deny]
