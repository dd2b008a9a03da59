# The operator for one namespace: an overlay says which, or makes of it what serves all. KustomizeIT compares both with the chart.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [rbac.yaml, deployment.yaml, poddisruptionbudget.yaml, networkpolicy.yaml]
labels: [{ pairs: { app.kubernetes.io/name: redis-maintenance-operator, app.kubernetes.io/instance: redis-maintenance-operator, app.kubernetes.io/version: 0.3.0 } }]
