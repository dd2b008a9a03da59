#!/usr/bin/env bash
# Runs the build of an earlier version with the Maven of its time.
# Maven 3.9 and 3.10 leave commons-compress out of the Quarkus build of 498532b, which then fails (measured).
#   with-earlier-maven.sh COMMAND [ARGUMENT...]
set -euo pipefail
bin=$("$(dirname "${BASH_SOURCE[0]}")/get-maven.sh" 3.8.9)
PATH=$bin:$PATH exec "$@"
