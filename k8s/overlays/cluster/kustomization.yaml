# The chart's defaults, and the source of install.yaml: it protects the annotated clusters of all namespaces, from a namespace of its own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../cluster-manual]
components: [../../components/node-name, ../../components/automatic, ../../components/webhook]
