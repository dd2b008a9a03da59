# The webhook for evictions and rolling updates; after components/node-name and components/automatic, for an overlay of
# overlays/cluster-manual. It replaces a webhook that the overlay has already, because kustomize refuses to add an object twice.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [remove, add]
