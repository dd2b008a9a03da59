#!/usr/bin/env bash
# Puts Argo CD's command line tool, from conda-forge, where ArgoCdIT looks for it. One that is on the PATH does as well.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
. "$here/conda-packages.sh"
out=$cache/argocd-cli

mkdir -p "$cache"
if ! { command -v argocd >/dev/null || [ -x "$out/bin/argocd" ] || conda_unpack "$out" argocd-cli=3.4; }; then
  missing "Argo CD: $(conda_advice), or put its command line tool, argocd, on the PATH."
  exit "$incomplete"
fi
