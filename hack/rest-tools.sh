#!/usr/bin/env bash
# Installs the test tools of the REST API from PyPI into the virtual environment that SchemathesisIT and PublicClientIT use:
#   ${REDIS_MAINTENANCE_CACHE:-~/.cache/redis-maintenance}/rest-tools/bin
# schemathesis sends random requests; redis-enterprise is a client of Redis Enterprise's API.
# Python comes from the PATH, or else from conda-forge.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
. "$here/conda-packages.sh"
packages=(schemathesis==4.32.5 redis-enterprise==0.10.0)
out=$cache/rest-tools

own_python() { python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null && python3 -m venv "$out" >/dev/null 2>&1; }
give_up() {
  rm -rf "$out"
  missing "The tools for the REST API (${packages[*]}): $1."
  exit "$incomplete"
}

if [ "$(cat "$out/packages" 2>/dev/null)" = "${packages[*]}" ] && [ -x "$out/bin/python" ]; then
  say "rest-tools: already there"
  exit
fi
rm -rf "$out"
own_python || conda_unpack "$out" python=3.12 pip || give_up "$(conda_advice), or install Python 3.10 or later with its venv module"
"$out/bin/python" -m pip install -q --disable-pip-version-check "${packages[@]}" >&2 || give_up "pip failed; its message is above"
echo "${packages[*]}" >"$out/packages"
say "rest-tools: ${packages[*]}"
