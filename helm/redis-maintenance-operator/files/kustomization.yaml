# Lets k8s/base take these from here, so that the chart and the kustomization have one text. CrdSyncTest keeps the copy of crds/ current.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - nodemaintenances.redis-maintenance.dev-v1.yml
  - protectedclusters.redis-maintenance.dev-v1.yml
  - connection-policy.yaml
  - node-policy.yaml
  - override-policy.yaml
  - record-policy.yaml
