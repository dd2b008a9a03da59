# What a cluster has once, however many operators: the resource definitions, the policies, and roles for users.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../helm/redis-maintenance-operator/files, user-roles.yaml]
labels: [{ pairs: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator, app.kubernetes.io/version: 0.3.0 } }]
