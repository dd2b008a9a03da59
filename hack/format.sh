#!/usr/bin/env bash
# Formats the newer Java files with Spotless (apply), or only checks them (check).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
read -ra mvn <<<"${MVN:-mvn -B}"
files=$(hack/newer-files.sh 'src/*.java' | paste -sd,)
"${mvn[@]}" -q "spotless:${1:?apply or check}" -Dformat.files="$files"
