#!/usr/bin/env bash
# Runs scripts of this directory that get programs, and ends with one summary of what is missing.
#   tools.sh get-servers kube-binaries ...
#   REQUIRE_API_SERVER=true   a missing program of kube-binaries is an error
#   REQUIRE_SERVERS=true      any other missing program is an error
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
MISSING_LIST=$(mktemp)
export MISSING_LIST
trap 'rm -f "$MISSING_LIST"' EXIT

violated=
for script in "$@"; do
  status=0
  "$here/$script.sh" >/dev/null || status=$?
  [ "$status" != 0 ] || continue
  [ "$status" = "$incomplete" ] || exit "$status"
  setting=REQUIRE_SERVERS
  [ "$script" != kube-binaries ] || setting=REQUIRE_API_SERVER
  [ "${!setting:-}" != true ] || violated=$setting
done

[ -s "$MISSING_LIST" ] || exit 0
say
if [ -n "$violated" ]; then
  say "Missing on this machine, which is an error with $violated=true:"
else
  say "Missing on this machine; the tests that need them are skipped:"
fi
cat "$MISSING_LIST" >&2
say
[ -z "$violated" ]
