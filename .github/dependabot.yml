# The cooldowns give others a week to notice a broken or hijacked release. Security updates do not wait for them.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      maven: { patterns: ["*"] }
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
      # Quarkus stays on its long-term line. The operator SDK and the Kubernetes client must match that line.
      - dependency-name: "io.quarkus*"
        update-types: ["version-update:semver-minor"]
      - dependency-name: "io.quarkiverse.operatorsdk:*"
        update-types: ["version-update:semver-minor"]
      - dependency-name: "io.fabric8:*"
        update-types: ["version-update:semver-minor"]
      # That line of Quarkus is built for Netty 4.1.
      - dependency-name: "io.netty:*"
        update-types: ["version-update:semver-minor"]

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ["*"] }

  # The operator's Dockerfile needs no entry, because each release pulls the newest base image of its Java version.
  - package-ecosystem: docker
    directory: /.devcontainer
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
