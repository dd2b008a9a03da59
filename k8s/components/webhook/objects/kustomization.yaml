# This is a kustomization of its own, because the labels of a component would go on every object of the overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [webhook.yaml, webhook-rbac.yaml, webhook-policy.yaml]
labels: [{ pairs: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator, app.kubernetes.io/version: 0.3.0 } }]
