# Another name of overlays/cluster, which has the webhook.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../cluster]
