# The ConfigMap with the hook, for the namespace of the servers: kubectl apply -n NAMESPACE -k k8s/prestop
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: redis-prestop
    files: [prestop.sh]
# The values of charts name the ConfigMap, and a new script must restart no server.
generatorOptions: { disableNameSuffixHash: true }
