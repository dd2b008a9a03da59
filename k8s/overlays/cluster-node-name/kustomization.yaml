# Another name of overlays/cluster, which allows the maintenance of whole workers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../cluster]
