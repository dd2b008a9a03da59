# shellcheck shell=bash
# The scripts in this folder source this file for their messages and their cache.

# shellcheck disable=SC2034 # The scripts that source this file read it.
cache=${REDIS_MAINTENANCE_CACHE:-$HOME/.cache/redis-maintenance}

say() { printf '%s\n' "$*" >&2; }
die() { say "${0##*/}: $*"; exit 1; }

# missing SENTENCE : says what is not there and how to get it. Under tools.sh the sentence goes into the summary.
# A script that has called this function ends with the status $incomplete, which tools.sh tells apart from a failure.
# shellcheck disable=SC2034
incomplete=3
missing() {
  if [ -n "${MISSING_LIST:-}" ]; then printf '  - %s\n' "$*" >>"$MISSING_LIST"; else say "$*"; fi
}

# lock DIR : waits until no other run fills this directory.
lock() {
  mkdir -p "$1"
  if command -v flock >/dev/null; then
    exec 9>"$1/.lock"
    flock 9
  fi
}

# at_least VERSION LOWEST
at_least() { [ "$(printf '%s\n' "$1" "$2" | sort -V | head -1)" = "$2" ]; }

# project_version : prints the version in pom.xml, from which every other file takes its version.
project_version() { sed -n 's|^  <version>\(.*\)</version>|\1|p' "$(dirname "${BASH_SOURCE[0]}")/../pom.xml"; }
