#!/usr/bin/env bash
# Puts Redis and Valkey servers into a cache: DIR/bin/{redis70,redis80,redis88,valkey81,valkey91}-{server,cli}.
# Each is already there, else from the PATH, else from signed Debian packages, else from conda-forge. A wrong version counts as missing.
#   get-servers.sh               all five
#   get-servers.sh --one IMAGE   only this one, such as redis:7.0; prints IMAGE
#   get-servers.sh --one         the best one that is there, else the first that can be had; prints its image
#   REDIS_MAINTENANCE_CACHE    where the cache is (default ~/.cache/redis-maintenance)
#   REDIS_MAINTENANCE_SERVERS  a directory with bin/ as above that is already there: no other source is used
#   DEBIAN_MIRROR              address of a Debian archive where this machine's apt knows none
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
. "$here/debian-packages.sh"
. "$here/conda-packages.sh"

# The order is the demo's preference: the first two move slots atomically.
tested=(valkey:9.1 redis:8.8 valkey:8.1 redis:8.0 redis:7.0)
given=${REDIS_MAINTENANCE_SERVERS:-}
out=${given:-$cache/servers}

# The functions take a server as PRODUCT:MAJOR.MINOR. They are asked whether they worked, and in a question bash goes on after an error.
name_of() { echo "${1//[:.]/}"; }

identify() { # PROGRAM : prints which server it is, or nothing
  [ -x "$1" ] || return 0
  "$1" --version | sed -nE 's/^(Redis|Valkey) server v=([0-9]+\.[0-9]+)\..*/\1:\2/p' | tr RV rv
}

there() {
  local programs
  programs=$out/bin/$(name_of "$1")
  [ -x "$programs-cli" ] && [ "$(identify "$programs-server")" = "$1" ]
}

link() { # SERVER DIR : the programs of this directory
  local program
  for program in server cli; do ln -sf "$2/${1%:*}-$program" "$out/bin/$(name_of "$1")-$program" || return 1; done
}

from_path() {
  local program
  while IFS= read -r program; do
    [ "$(identify "$program")" = "$1" ] && link "$1" "$(realpath -s "${program%/*}")" && there "$1" && return
  done < <(type -aP "${1%:*}-server")
  return 1
}

# A package of the wrong version stays unpacked, so that the next run does not download it again.
from_debian() {
  local suite root program
  suite=$(debian_suite_of "$1") && debian_usable || return 1
  root=debian-$(name_of "$1")
  if [ ! -d "$out/$root" ]; then
    say "servers: unpacking ${1%:*} of Debian $suite ..."
    rm -rf "$out/$root.part"*
    debian_unpack "$suite" "$out/$root.part" "${1%:*}-server" "${1%:*}-tools" || return 1
    rm -rf "$out/$root.part/usr/share"
    mv "$out/$root.part" "$out/$root" || return 1
  fi
  for program in server cli; do debian_wrapper "$out" "$root" "${1%:*}-$program" "$(name_of "$1")-$program" || return 1; done
  there "$1" || { say "servers: Debian $suite has $(identify "$out/bin/$(name_of "$1")-server"), not $1"; return 1; }
}

from_conda() {
  local root
  root=conda-$(name_of "$1")
  conda_unpack "$out/$root" "${1%:*}-server=${1#*:}" && link "$1" "../$root/bin" && there "$1"
}

without_download() { there "$1" || { [ -z "$given" ] && from_path "$1"; }; }

get() {
  without_download "$1" && return
  [ -z "$given" ] || return 1
  from_debian "$1" || from_conda "$1" || { rm -f "$out/bin/$(name_of "$1")"-{server,cli}; return 1; }
}

advice() {
  local ways
  if [ -n "$given" ]; then
    echo "put $(name_of "$1")-server and -cli of that version into $given/bin, or unset REDIS_MAINTENANCE_SERVERS."
    return
  fi
  ways="put ${1%:*}-server and ${1%:*}-cli of that version on the PATH"
  case $1 in redis:7.0 | redis:8.8 | valkey:9.1) ways="$(conda_advice), or $ways" ;; esac
  if debian_suite_of "$1" >/dev/null && ! debian_usable; then ways+=", or use the development container"; fi
  echo "$ways."
}

# Prints the servers on the PATH that the operator supports, also those of versions that the tests do not run.
supported_on_path() {
  local program server
  while IFS= read -r program; do
    server=$(identify "$program")
    if at_least "${server#*:}" 7.0; then echo "$server"; fi
  done < <(type -aP valkey-server redis-server)
}

best() {
  local server
  for server in "${tested[@]}" $(supported_on_path); do without_download "$server" && { echo "$server"; return; }; done
  for server in "${tested[@]}"; do get "$server" && { echo "$server"; return; }; done
  [ -z "$given" ] || die "REDIS_MAINTENANCE_SERVERS=$given has no server: $(advice "${tested[0]}")"
  die "there is no server: $(conda_advice), or install Redis 7.0 or later or Valkey 8.0 or later, with its cli, on the PATH."
}

one() { # IMAGE
  [[ $1 =~ ^(.*/)?((redis|valkey):[0-9]+\.[0-9]+)([.@-].*)?$ ]] || die "IMAGE=$1 names no server; take one of ${tested[*]}"
  local server=${BASH_REMATCH[2]}
  get "$server" || die "$server is missing: $(advice "$server")"
  echo "$1"
}

all() {
  local server found=() status=0
  for server in "${tested[@]}"; do
    if get "$server"; then
      found+=("$server")
    else
      missing "$server: $(advice "$server")"
      status=$incomplete
    fi
  done
  say "servers: ${found[*]:-none} in $out"
  return "$status"
}

if [ -z "$given" ]; then
  lock "$out"
  mkdir -p "$out/bin"
fi
if [ "${1:-}" != --one ]; then
  all
elif [ -n "${2:-}" ]; then
  one "$2"
else
  best
fi
