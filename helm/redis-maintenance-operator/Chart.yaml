apiVersion: v2
name: redis-maintenance-operator
description: Maintenance mode for Redis and Valkey clusters on Kubernetes
type: application
version: 0.3.0
appVersion: "0.3.0"
# ValidatingAdmissionPolicy
kubeVersion: ">=1.30.0-0"
keywords: [redis, valkey, cluster, maintenance, drain, operator]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Basic Install
  artifacthub.io/prerelease: "true"
  artifacthub.io/changes: |
    - kind: added
      description: First release; CHANGELOG.md has the details
  artifacthub.io/crds: |
    - kind: NodeMaintenance
      version: v1alpha1
      name: nodemaintenances.redis-maintenance.dev
      displayName: Maintenance of a node
      description: Takes a node of a Redis or Valkey cluster, or all of them on a worker, safely out of service and puts everything back
    - kind: ProtectedCluster
      version: v1alpha1
      name: protectedclusters.redis-maintenance.dev
      displayName: Protected cluster
      description: Says whether an annotated cluster is protected, and whether its workers could be drained now
  artifacthub.io/crdsExamples: |
    - apiVersion: redis-maintenance.dev/v1alpha1
      kind: NodeMaintenance
      metadata: { name: cache-2-kernel-patch, namespace: cache }
      spec: { podName: cache-2, reason: kernel patch }
