#!/usr/bin/env bash
# Builds target/quarkus-app and its list of libraries, target/sbom.json. The class path of the tools goes to target/image.classpath.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mvn=${MVN:-mvn -B}

$mvn -q -DskipTests package cyclonedx:makeBom dependency:build-classpath -Dmdep.outputFile=target/image.classpath -Dmdep.includeScope=test
java -cp "target/test-classes:$(cat target/image.classpath)" dev.redismaintenance.tools.image.SbomFilter \
  target/sbom.json target/quarkus-app/lib
