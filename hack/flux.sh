#!/usr/bin/env bash
# Says what FluxIT lacks. It installs nothing, because neither Debian nor conda-forge has Flux's controller or its CRDs.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
status=0
lacks() { missing "$1"; status=$incomplete; }

command -v kustomize-controller >/dev/null || lacks "Flux: put its kustomize-controller on the PATH."
[ -d "${FLUX_CRDS:-}" ] || lacks "Flux's CRDs: set FLUX_CRDS to a folder with those of kustomize-controller and source-controller."
exit "$status"
