#!/usr/bin/env bash
# Unpacks the Maven that the build needs, and prints the folder of its mvn. The installed Maven downloads it, with the user's mirrors.
#   PATH=$(hack/get-maven.sh [VERSION]):$PATH
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
version=${1:-3.10.3}
out=$cache/maven
command -v mvn >/dev/null || die "mvn is missing: install any version of Maven first"

lock "$out"
if [ ! -d "$out/apache-maven-$version" ]; then
  rm -rf "$out/part"
  mkdir -p "$out/part"
  (cd "$out/part" && mvn -B -q dependency:copy -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory=. >&2 9>&-)
  tar -xf "$out/part/apache-maven-$version-bin.tar.gz" -C "$out/part"
  mv "$out/part/apache-maven-$version" "$out/"
  rm -rf "$out/part"
fi
echo "$out/apache-maven-$version/bin"
