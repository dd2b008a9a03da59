# The Role of the base becomes a ClusterRole.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: redis-maintenance
resources: [../../../base]
patches:
  - target: { kind: Role, name: redis-maintenance-operator }
    options: { allowKindChange: true }
    patch: |
      - { op: replace, path: /kind, value: ClusterRole }
  - target: { kind: RoleBinding, name: redis-maintenance-operator }
    options: { allowKindChange: true }
    patch: |
      - { op: replace, path: /kind, value: ClusterRoleBinding }
      - { op: replace, path: /roleRef/kind, value: ClusterRole }
