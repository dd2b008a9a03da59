#!/usr/bin/env bash
# Runs the build of an earlier version with the Maven of its time.
# Maven 3.9 and 3.10 leave commons-compress out of the Quarkus build of 498532b, which then fails (measured).
# The versions that demand a Maven version demand 3.10, as the present one does.
#   with-earlier-maven.sh SOURCE COMMAND [ARGUMENT...]
set -euo pipefail
pom=$1/pom.xml
shift
if ! grep -q '<requireMavenVersion>' "$pom"; then
  bin=$("$(dirname "${BASH_SOURCE[0]}")/get-maven.sh" 3.8.9)
  PATH=$bin:$PATH
fi
exec "$@"
