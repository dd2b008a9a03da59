# Findings that do not stop a release. Every scan in .github/workflows reads this file.
# Update the library if you can. Otherwise name the finding, the package with its version, and why the operator is not affected.
ignore:
  - vulnerability: GHSA-qcxp-gm7m-4j5v
    package: { name: quarkus-vertx-http, version: 3.33.2 }
    reason: >-
      CVE-2026-50559 lets an encoded path bypass the path permissions of Quarkus (quarkus.http.auth.permission).
      The operator sets no such permission and serves no static file. Its REST API checks each request itself.
      Quarkus 3.33.2.1 has the fix.
