apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { name: "redis-maintenance-operator-webhook(-held)?" }
    patch: |
      $patch: delete
      apiVersion: v1
      kind: Any
      metadata: { name: any }
