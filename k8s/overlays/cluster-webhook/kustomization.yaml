# As overlays/cluster, with automatic maintenance and the webhook for evictions and rolling updates.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../cluster]
components: [../../components/node-name, ../../components/automatic, ../../components/webhook]
