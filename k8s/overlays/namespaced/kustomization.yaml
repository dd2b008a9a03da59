# Serves the namespace in which it runs, and has no right in any other and none that is cluster-wide: Kubernetes Nodes it may not even list, so
# that zones and cordons are not taken into account. cluster-wide/ has to be there. Put your namespace in both places.
# It runs manual maintenances only, and protects nothing: the webhook needs cluster-wide rights, and never sees the operator's namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: cache
resources: [../../base]
patches:
  - target: { kind: Deployment, name: redis-maintenance-operator }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/env/0, value: { name: QUARKUS_OPERATOR_SDK_NAMESPACES, value: cache } }
