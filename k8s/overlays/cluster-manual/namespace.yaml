apiVersion: v1
kind: Namespace
metadata:
  name: redis-maintenance
  labels: { pod-security.kubernetes.io/enforce: restricted }
