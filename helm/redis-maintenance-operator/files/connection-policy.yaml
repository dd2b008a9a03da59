# The operator sends the password of spec.connection to a server. So its author must be allowed to read the Secrets that it names.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-connection
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference unless the defaults of the API server are written out here.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { apiGroups: [redis-maintenance.dev], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [nodemaintenances], scope: "*" }
  # Another port, or the removal of tls, can lead the same password to another program. So every change counts.
  matchConditions:
    - name: sets-connection
      expression: >-
        has(object.spec.connection)
        && (oldObject == null || !has(oldObject.spec.connection) || object.spec.connection != oldObject.spec.connection)
  # Each Secret has its own expression, because the cost limit of one expression allows only two questions to the authorizer.
  validations:
    - expression: >-
        !has(object.spec.connection.auth) || !has(object.spec.connection.auth.secretName)
        || authorizer.group('').resource('secrets').namespace(request.namespace).name(object.spec.connection.auth.secretName)
        .check('get').allowed()
      reason: Forbidden
      message: >-
        whoever sets or changes spec.connection needs the verb get on the Secret of auth.secretName. Remove spec.connection:
        the operator then uses the pod's own Secrets, or the annotation redis-maintenance.dev/connection of its StatefulSet
    - expression: >-
        !has(object.spec.connection.tls) || !has(object.spec.connection.tls.caSecretName)
        || authorizer.group('').resource('secrets').namespace(request.namespace).name(object.spec.connection.tls.caSecretName)
        .check('get').allowed()
      reason: Forbidden
      message: >-
        whoever sets or changes spec.connection needs the verb get on the Secret of tls.caSecretName. Remove spec.connection:
        the operator then uses the pod's own Secrets, or the annotation redis-maintenance.dev/connection of its StatefulSet
    - expression: >-
        !has(object.spec.connection.tls) || !has(object.spec.connection.tls.certSecretName)
        || authorizer.group('').resource('secrets').namespace(request.namespace).name(object.spec.connection.tls.certSecretName)
        .check('get').allowed()
      reason: Forbidden
      message: >-
        whoever sets or changes spec.connection needs the verb get on the Secret of tls.certSecretName. Remove spec.connection:
        the operator then uses the pod's own Secrets, or the annotation redis-maintenance.dev/connection of its StatefulSet
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-connection
spec:
  policyName: redis-maintenance-connection
  validationActions: [Deny]
