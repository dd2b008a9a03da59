# The operator keeps its records in labels and annotations, and acts on them with its own permissions. So only those may change them who
# may write the status of NodeMaintenances: the operator, the garbage collector and cluster administrators, but not edit and admin.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-records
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
    - { name: labels, expression: "has(object.metadata.labels) ? object.metadata.labels : {}" }
    - { name: oldLabels, expression: "oldObject != null && has(oldObject.metadata.labels) ? oldObject.metadata.labels : {}" }
    - { name: notes, expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}" }
    - { name: oldNotes, expression: "oldObject != null && has(oldObject.metadata.annotations) ? oldObject.metadata.annotations : {}" }
    - { name: owners, expression: "has(object.metadata.ownerReferences) ? object.metadata.ownerReferences : []" }
    - name: oldOwners
      expression: "oldObject != null && has(oldObject.metadata.ownerReferences) ? oldObject.metadata.ownerReferences : []"
    # kubectl rladmin writes its label with the caller's permissions.
    - name: changesLabels
      expression: >-
        [variables.labels, variables.oldLabels].exists(keys, keys.exists(key,
        key.startsWith('redis-maintenance.dev/') && key != 'redis-maintenance.dev/rladmin'
        && !(key in variables.labels && key in variables.oldLabels && variables.labels[key] == variables.oldLabels[key])))
    # So does the REST API with its annotations.
    - name: changesNotes
      expression: >-
        [variables.notes, variables.oldNotes].exists(keys, keys.exists(key,
        key.startsWith('redis-maintenance.dev/') && !key.startsWith('redis-maintenance.dev/rest-')
        && !(key in variables.notes && key in variables.oldNotes && variables.notes[key] == variables.oldNotes[key])))
    # The maintenance of a worker evicts the pods of the resources that it owns, and passes its overrideGates on to them.
    - { name: addsOwner, expression: "variables.owners.exists(owner, owner.kind == 'NodeMaintenance' && !(owner in variables.oldOwners))" }
    - name: keepsRecords
      expression: >-
        authorizer.group('redis-maintenance.dev').resource('nodemaintenances').subresource('status').namespace(request.namespace)
        .check('patch').allowed()
  validations:
    # A new resource may have other annotations, as a copy from a backup has. They concern only what its author asks for.
    - expression: >-
        oldObject != null || !(variables.changesLabels || variables.addsOwner || 'redis-maintenance.dev/owner-uid' in variables.notes)
        || variables.keepsRecords
      reason: Forbidden
      message: >-
        only the operator creates automatic NodeMaintenances, and those for the pods of a worker. Remove the labels, annotations and
        owners of redis-maintenance.dev, or leave this resource out of the restore
    - expression: >-
        oldObject == null || !(variables.changesLabels || variables.changesNotes || variables.addsOwner) || variables.keepsRecords
      reason: Forbidden
      message: >-
        only the operator changes the labels, annotations and owners of redis-maintenance.dev, because they are its records. Leave them
        as they are: use kubectl apply, patch or edit instead of replace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-records
spec:
  policyName: redis-maintenance-records
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-maintenance-pod-records
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference unless the defaults of the API server are written out here.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods], scope: "*" }
  # A forged request to leave could start the maintenance of a whole worker. Anyone may remove these annotations, to free a pod.
  matchConditions:
    - name: sets-record
      expression: >-
        has(object.metadata.annotations) && ['redis-maintenance.dev/asked-to-leave', 'redis-maintenance.dev/eviction-admitted',
        'redis-maintenance.dev/maintenance', 'redis-maintenance.dev/nothing-to-hand-over'].exists(key,
        key in object.metadata.annotations && !(has(oldObject.metadata.annotations) && key in oldObject.metadata.annotations
        && object.metadata.annotations[key] == oldObject.metadata.annotations[key]))
  validations:
    - expression: >-
        authorizer.group('redis-maintenance.dev').resource('nodemaintenances').subresource('status').namespace(request.namespace)
        .check('patch').allowed()
      reason: Forbidden
      message: >-
        only the operator sets the annotations asked-to-leave, eviction-admitted, maintenance and nothing-to-hand-over of
        redis-maintenance.dev, because they are its records. To take the pod out of service, create a NodeMaintenance
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-maintenance-pod-records
spec:
  policyName: redis-maintenance-pod-records
  validationActions: [Deny]
