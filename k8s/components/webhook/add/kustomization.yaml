apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [../objects]
configurations: [namespace-reference.yaml]
patches:
  - target: { kind: Deployment, name: redis-maintenance-operator }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: redis-maintenance-operator }
      spec:
        template:
          spec:
            containers:
              - name: operator
                ports: [{ name: http, containerPort: 8080 }, { name: webhook, containerPort: 8443 }]
                env:
                  - { name: REDIS_MAINTENANCE_WEBHOOK_ENABLED, value: "true" }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_REQUEST_SECONDS, value: "360" }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_FAIL_CLOSED, value: Protected }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_NAMESPACE, valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } } }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_CONFIGURATION, value: redis-maintenance-operator-webhook }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_SERVICE, value: redis-maintenance-operator-webhook }
                  - { name: REDIS_MAINTENANCE_WEBHOOK_SECRET, value: redis-maintenance-operator-webhook }
  - target: { kind: NetworkPolicy, name: redis-maintenance-operator }
    patch: |
      - { op: add, path: /spec/ingress/-, value: { ports: [{ port: webhook, protocol: TCP }] } }
