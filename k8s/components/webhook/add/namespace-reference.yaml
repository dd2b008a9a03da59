# An overlay that sets another namespace renames the Namespace object. This makes the webhook exempt the new name.
nameReference:
  - kind: Namespace
    fieldSpecs:
      - { kind: ValidatingWebhookConfiguration, path: webhooks/namespaceSelector/matchExpressions/values }
