#!/usr/bin/env bash
# Says what FluxIT and ArgoCdIT lack. It installs nothing: the programs are from the PATH, and FLUX_CRDS names Flux's CRDs.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
status=0
lacks() { missing "$1"; status=$incomplete; }

command -v argocd >/dev/null || lacks "Argo CD: put its command line tool, argocd, on the PATH."
command -v kustomize-controller >/dev/null || lacks "Flux: put its kustomize-controller on the PATH."
[ -d "${FLUX_CRDS:-}" ] || lacks "Flux's CRDs: set FLUX_CRDS to a folder with those of kustomize-controller and source-controller."
exit "$status"
