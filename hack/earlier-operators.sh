#!/usr/bin/env bash
# Builds the operators of earlier versions from the git history, into the cache where SideBySideIT looks for them.
# The cache keeps the built operators, because their commits never change.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/common.sh"
out=$cache/earlier-operators
read -ra mvn <<<"${MVN:-mvn -B}"

lock "$out"
status=0
for commit in 498532b e41ebef5 76956e47 ba9cb2e7; do
  [ ! -d "$out/$commit" ] || continue
  if ! git -C "$here" cat-file -e "$commit^{commit}" 2>/dev/null; then
    missing "The operator of commit $commit: it is built from the git history, so use a full clone (git fetch --unshallow)."
    status=$incomplete
    continue
  fi
  say "Building the operator of commit $commit"
  source=$out/$commit.source
  rm -rf "$source"
  mkdir "$source"
  git -C "$here/.." archive "$commit" | tar -x -C "$source"
  (cd "$source" && "$here/with-earlier-maven.sh" . "${mvn[@]}" -q -Dmaven.test.skip=true package >&2 9>&-)
  mv "$source/target/quarkus-app" "$out/$commit"
  rm -rf "$source"
done
exit "$status"
