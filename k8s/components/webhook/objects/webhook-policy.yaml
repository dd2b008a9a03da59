# RBAC cannot limit a patch to fields. Without this policy, the operator's token could send any object of the cluster to any address.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-operator-webhook
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference unless the defaults of the API server are written out here.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        scope: "*"
        resources: [validatingwebhookconfigurations]
        resourceNames: [redis-maintenance-operator-webhook]
  matchConditions:
    - name: the-operator
      expression: "request.userInfo.username.endsWith(':redis-maintenance-operator')"
  variables:
    - { name: new, expression: "dyn(object).webhooks[0]" }
    - { name: old, expression: "dyn(oldObject).webhooks[0]" }
  validations:
    - expression: >-
        has(object.webhooks) && size(object.webhooks) == 1 && size(oldObject.webhooks) == 1
        && has(variables.new.clientConfig.service) && [
        [dyn(object).metadata, dyn(oldObject).metadata, dyn(['managedFields', 'generation', 'resourceVersion'])],
        [variables.new, variables.old, dyn(['clientConfig'])],
        [variables.new.clientConfig, variables.old.clientConfig, dyn(['caBundle', 'service'])],
        [variables.new.clientConfig.service, variables.old.clientConfig.service, dyn(['path'])]
        ].all(part, part[0].all(key, key in part[2] || (key in part[1] && part[0][key] == part[1][key]))
        && part[1].all(key, key in part[2] || key in part[0]))
      reason: Forbidden
      message: "the operator may only change caBundle and service.path of its webhook"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-operator-webhook
spec:
  policyName: redis-maintenance-operator-webhook
  validationActions: [Deny]
