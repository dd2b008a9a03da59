# shellcheck shell=bash
# shellcheck disable=SC2034 # The scripts that source this file read its variables.
# Names the candidate, which is the image that is built but not yet published. The scripts beside this file source it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. hack/common.sh

layout=target/candidate
[ -f $layout/index.json ] || die "$layout is no OCI image: the job build of .github/workflows/release.yaml writes it"
[ -f target/dist/install.yaml ] || die "there is no target/dist/install.yaml: make dist"
type -P skopeo >/dev/null || die "skopeo is missing: put it on the PATH"
image=$(sed -n 's/^ *image: //p' target/dist/install.yaml)

# The candidate has no signature yet, so skopeo needs no policy for signatures.
copy_candidate() { skopeo --insecure-policy copy "${@:2}" "oci:$layout" "$1" >&2; } # DESTINATION OPTION...
