# The operator fills it. It has no key data here, so that an upgrade keeps the contents.
apiVersion: v1
kind: Secret
type: Opaque
metadata:
  name: redis-maintenance-operator-webhook
  namespace: redis-maintenance
---
apiVersion: v1
kind: Service
metadata:
  name: redis-maintenance-operator-webhook
  namespace: redis-maintenance
spec:
  selector:
    app.kubernetes.io/name: redis-maintenance-operator
    app.kubernetes.io/instance: redis-maintenance-operator
  ports:
    - { name: https, port: 443, targetPort: webhook, protocol: TCP }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: redis-maintenance-operator-webhook
  # AKS otherwise extends namespaceSelector and then owns it, so that a server-side apply fails.
  annotations: { admissions.enforcer/disabled: "true" }
# Fields that the API server would default are written out, so that a GitOps tool finds them as they are in Git.
webhooks:
  - name: disruptions.redis-maintenance.dev
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: Ignore
    timeoutSeconds: 3
    matchPolicy: Equivalent
    objectSelector: {}
    # The operator writes caBundle and service.path. An upgrade keeps them as long as they are not set here.
    clientConfig:
      service: { name: redis-maintenance-operator-webhook, namespace: redis-maintenance, port: 443 }
    rules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction], scope: Namespaced }
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced }
    namespaceSelector:
      matchExpressions:
        - { key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, redis-maintenance] }
    matchConditions:
      - name: redis-maintenance.dev/eviction-or-statefulset-controller
        expression: >-
          request.operation != 'DELETE' || request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
      # The permission tells the operator from a namesake in another namespace. kustomize cannot write a namespace into an expression.
      # The operator's dry runs do reach the webhook, because they show whether a cluster is protected.
      - name: redis-maintenance.dev/not-the-operator
        expression: >-
          request.dryRun || !(request.userInfo.username.endsWith(':redis-maintenance-operator')
          && authorizer.group('admissionregistration.k8s.io').resource('validatingwebhookconfigurations')
          .name('redis-maintenance-operator-webhook').check('patch').allowed())
  # It always fails open, because it also sees servers that have not opted in. The second configuration gets a copy for the others.
  - name: deletions.redis-maintenance.dev
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: Ignore
    timeoutSeconds: 9
    matchPolicy: Equivalent
    objectSelector: {}
    clientConfig:
      service: { name: redis-maintenance-operator-webhook, namespace: redis-maintenance, port: 443 }
    rules:
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced }
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods, pods/resize], scope: Namespaced }
    namespaceSelector:
      matchExpressions:
        - { key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, redis-maintenance] }
    matchConditions:
      # The StatefulSet controller has the first webhook. The other controllers remove pods whose namespace, owner or worker is gone.
      - name: redis-maintenance.dev/graceful-deletion-or-restart
        expression: >-
          !request.dryRun && (request.operation == 'DELETE'
          ? !has(request.options.gracePeriodSeconds) || request.options.gracePeriodSeconds != 0
          || oldObject.spec.terminationGracePeriodSeconds == 0
          : has(request.subResource) && request.subResource == 'resize'
          ? object.spec.containers.exists(c, has(c.resizePolicy) && c.resizePolicy.exists(p, p.restartPolicy == 'RestartContainer'))
          : object.spec.containers.map(c, c.image) != oldObject.spec.containers.map(c, c.image))
          && !request.userInfo.username.startsWith('system:node:') && !request.userInfo.username.matches(
          '^system:serviceaccount:kube-system:((statefulset|namespace)-controller|(generic|pod)-garbage-collector)$')
          && !(request.userInfo.username.endsWith(':redis-maintenance-operator')
          && authorizer.group('admissionregistration.k8s.io').resource('validatingwebhookconfigurations')
          .name('redis-maintenance-operator-webhook').check('patch').allowed())
      # A pod does not show that its StatefulSet has opted in, so each pod of a StatefulSet counts.
      - name: redis-maintenance.dev/running-server
        expression: >-
          !has(oldObject.metadata.deletionTimestamp) && has(oldObject.status.podIP) && oldObject.status.phase in ['Pending', 'Running']
          && ((has(oldObject.metadata.annotations) && 'redis-maintenance.dev/automatic' in oldObject.metadata.annotations)
          || (has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o, o.kind == 'StatefulSet'))
          || oldObject.spec.containers.exists(c, c.image.matches('(redis|valkey)[^/]*$')
          || (has(c.ports) && c.ports.exists(p, p.containerPort == 6379 || (has(p.name) && p.name.matches('redis|valkey'))))
          || (has(c.command) && c.command.exists(word, word.matches('(redis|valkey)-server|^--cluster-enabled')))
          || (has(c.args) && c.args.exists(word, word.matches('(redis|valkey)-server|^--cluster-enabled')))))
---
# The operator lists here the pods that must stay if a call fails. It has no key webhooks here, so that an upgrade keeps the contents.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: redis-maintenance-operator-webhook-held
  annotations: { admissions.enforcer/disabled: "true" }
