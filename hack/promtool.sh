#!/usr/bin/env bash
# Puts Prometheus and its promtool, from a Debian package, where AlertsIT and make dashboard look for them:
#   ${REDIS_MAINTENANCE_CACHE:-~/.cache/redis-maintenance}/promtool/{promtool,prometheus}
# Those that are on the PATH do as well. The package on conda-forge has no promtool.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
. "$here/debian-packages.sh"
out=$cache/promtool

have() { [ -x "$out/$1" ] || command -v "$1" >/dev/null; }

if have promtool && have prometheus; then
  say "promtool: already there"
  exit
fi
mkdir -p "$out"
work=$(mktemp -d "$out/packages.XXXXXX")
trap 'rm -rf "$work"' EXIT
# The package is of this machine's own release where that is Debian: it is linked to the C library.
suite=$(. /etc/os-release 2>/dev/null && [ "$ID" = debian ] && echo "${VERSION_CODENAME:-sid}" || echo bookworm)
if debian_unpack "$suite" "$work/debian" prometheus && "$work/debian/usr/bin/promtool" --version >/dev/null 2>&1; then
  mv "$work"/debian/usr/bin/{promtool,prometheus} "$out"
  say "promtool: $("$out/promtool" --version 2>&1 | sed -n 1p)"
else
  missing "Prometheus: install your distribution's package of it, or put prometheus and promtool on the PATH."
  exit "$incomplete"
fi
