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
    - { name: new, expression: "has(object.webhooks) ? dyn(object).webhooks : []" }
    - { name: old, expression: "dyn(oldObject).webhooks" }
  validations:
    - expression: >-
        size(variables.new) == size(variables.old) && size(variables.new) <= 2
        && [0, 1].all(i, i >= size(variables.new) || (has(variables.new[i].clientConfig.service) && [
        [dyn(object).metadata, dyn(oldObject).metadata, dyn(['managedFields', 'generation', 'resourceVersion'])],
        [variables.new[i], variables.old[i], dyn(['clientConfig'])],
        [variables.new[i].clientConfig, variables.old[i].clientConfig, dyn(['caBundle', 'service'])],
        [variables.new[i].clientConfig.service, variables.old[i].clientConfig.service, dyn(['path'])]
        ].all(part, part[0].all(key, key in part[2] || (key in part[1] && part[0][key] == part[1][key]))
        && part[1].all(key, key in part[2] || key in part[0]))))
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
---
# The operator writes whole webhooks into the second configuration. They may send it only the requests that the first one can.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-operator-webhook-held
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        scope: "*"
        resources: [validatingwebhookconfigurations]
        resourceNames: [redis-maintenance-operator-webhook-held]
  matchConditions:
    - name: the-operator
      expression: "request.userInfo.username.endsWith(':redis-maintenance-operator')"
  variables:
    - { name: webhooks, expression: "has(object.webhooks) ? dyn(object).webhooks : []" }
    # kustomize cannot write a namespace into an expression.
    - { name: home, expression: "request.userInfo.username.split(':')[2]" }
    - name: canWait
      expression: >-
        "!request.userInfo.username.matches('^system:(node:.*|kube-scheduler|kube-controller-manager)$')
        && !request.userInfo.username.matches('^system:serviceaccount:kube-system:((namespace|node)-controller|.*-garbage-collector)$')
        && oldObject.metadata.?labels[?'redis-maintenance.dev/drainable'].orValue('') != 'true'
        && !oldObject.status.?conditions.orValue([]).exists(c, c.type == 'DisruptionTarget' && c.status == 'True')
        && (request.operation == 'DELETE' || request.?subResource.orValue('') == 'resize'
        || object.spec.containers.map(c, c.image) != oldObject.spec.containers.map(c, c.image))"
  validations:
    - expression: >-
        [[dyn(object).metadata, dyn(oldObject).metadata], [dyn(oldObject).metadata, dyn(object).metadata]].all(pair,
        pair[0].all(key, key in ['managedFields', 'generation', 'resourceVersion'] || (key in pair[1] && pair[0][key] == pair[1][key])))
      reason: Forbidden
      message: "the operator may not change the metadata"
    - expression: >-
        variables.webhooks.all(w, w.name.matches('^([0-9]+[.])?(deletions[.])?held[.]redis-maintenance[.]dev$')
        && !has(w.clientConfig.url) && has(w.clientConfig.service) && w.clientConfig.service.namespace == variables.home
        && w.clientConfig.service.name == 'redis-maintenance-operator-webhook')
      reason: Forbidden
      message: "the operator may only add webhooks with its own name that call its own Service"
    - expression: >-
        variables.webhooks.all(w, w.name.contains('deletions') || has(w.rules) && w.rules.all(r, r.apiGroups == [''] && (
        (r.operations == ['CREATE'] && r.resources == ['pods/eviction']) || (r.operations == ['DELETE'] && r.resources == ['pods'])))
        && has(w.matchConditions) && w.matchConditions.exists(c, c.expression ==
        "request.operation != 'DELETE' || request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'"))
      reason: Forbidden
      message: "the operator may only add webhooks for evictions, and for deletions of pods by the StatefulSet controller"
    - expression: >-
        variables.webhooks.all(w, !w.name.contains('deletions') || has(w.rules) && w.rules.all(r, r.apiGroups == [''] && (
        (r.operations == ['DELETE'] && r.resources == ['pods']) || (r.operations == ['UPDATE'] && r.resources == ['pods', 'pods/resize'])))
        && has(w.matchConditions) && w.matchConditions.exists(c, c.expression == variables.canWait))
      reason: Forbidden
      message: "the operator may only add webhooks for those deletions and restarts of pods that can wait"
    - expression: >-
        variables.webhooks.all(w, has(w.namespaceSelector.matchExpressions) && w.namespaceSelector.matchExpressions.exists(e,
        e.key == 'kubernetes.io/metadata.name' && e.operator == 'NotIn' && 'kube-system' in e.values && variables.home in e.values))
      reason: Forbidden
      message: "the operator may only add webhooks that exempt kube-system and its own namespace"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-operator-webhook-held
spec:
  policyName: redis-maintenance-operator-webhook-held
  validationActions: [Deny]
