# Manual maintenances of single pods in all namespaces, as automatic.enabled=false. It protects nothing; the components add the rest.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../cluster-wide, namespace.yaml, nodes.yaml, operator]
