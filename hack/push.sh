#!/usr/bin/env bash
# Pushes the image that target/dist/install.yaml names. The user has logged in to its registry before.
#   PUSH_WITH=docker   builds src/main/docker/Dockerfile, whose base image gets security updates (default where Docker runs)
#   PUSH_WITH=skopeo   copies target/dist/image.tar; skopeo comes from the PATH, else from conda-forge
#   PUSH_OPTIONS       more options for docker build or skopeo copy, such as --platform=linux/amd64 or --dest-tls-verify=false
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
. hack/conda-packages.sh

[ -f target/dist/install.yaml ] || die "there is no target/dist/install.yaml: make dist"
image=$(sed -n 's/^ *image: //p' target/dist/install.yaml)
[[ $image == */* ]] || die "the image $image names no registry: set IMAGE_NAME=REGISTRY/redis-maintenance-operator"

with_docker() {
  # shellcheck disable=SC2086 # PUSH_OPTIONS is a list of words.
  docker build ${PUSH_OPTIONS:-} --file src/main/docker/Dockerfile --tag "$image" .
  docker push "$image"
}

with_skopeo() {
  local skopeo
  [ -f target/dist/image.tar ] || die "there is no target/dist/image.tar: start Docker, or set DIST_IMAGE=true on Linux"
  skopeo=$(conda_program skopeo skopeo) || die "skopeo is missing: $(conda_advice), put it on the PATH, or start Docker"
  # skopeo would unpack the archive and restore the owners of its files, which only root may do.
  layout=$(mktemp -d)
  trap 'rm -rf "$layout"' EXIT
  tar -xf target/dist/image.tar --no-same-owner -C "$layout"
  # The archive is unsigned and was built here, so skopeo needs no policy for signatures. conda-forge's package has no such policy.
  # shellcheck disable=SC2086
  "$skopeo" --insecure-policy copy ${PUSH_OPTIONS:-} "oci:$layout" "docker://$image"
}

program=${PUSH_WITH:-}
if [ -z "$program" ]; then
  if docker info >/dev/null 2>&1; then program=docker; else program=skopeo; fi
fi
case $program in
  docker) with_docker ;;
  skopeo) with_skopeo ;;
  *) die "PUSH_WITH is '$program', but must be docker or skopeo" ;;
esac
say "push: $image is in its registry; next: kubectl apply -f target/dist/install.yaml"
