#!/usr/bin/env bash
# Builds the project, and runs a main class of the tests or tools on their classpath.
#   run-java.sh [--package] [JAVA_OPTION...] CLASS [ARGUMENT...]
# --package also builds the operator's jar, for a tool that starts it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
read -ra mvn <<<"${MVN:-mvn -B}"
build=(test-compile)
if [ "${1:?run-java.sh [--package] CLASS}" = --package ]; then
  build=(-DskipTests package)
  shift
fi

# Maven runs in the background, because make passes SIGTERM only to this shell, which would leave a foreground command running.
"${mvn[@]}" -q "${build[@]}" dependency:build-classpath -Dmdep.outputFile=target/tools.classpath -Dmdep.includeScope=test &
trap 'kill $!; wait; exit 1' INT TERM
wait $!

# Java replaces this shell, so that a signal reaches the tool and it stops its servers.
# Maven prefers JAVA_HOME too. Netty 4.1 uses sun.misc.Unsafe, about which Java 25 warns unless the access is allowed.
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" --sun-misc-unsafe-memory-access=allow \
  -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
  -cp "target/test-classes:target/classes:$(cat target/tools.classpath)" "$@"
