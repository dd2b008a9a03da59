#!/usr/bin/env bash
# Provides an earlier version of the operator for an upgrade: its chart in DIR/helm, and its image with the name IMAGE as DIR/earlier.tar.
#   earlier-version.sh COMMIT IMAGE DIR [TAR]    TAR is an existing OCI image of that commit, with any name; otherwise it is built
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
[ $# -ge 3 ] || { sed -n '2,/^[^#]/{/^#/p}' "$0" >&2; exit 2; }
image=$2 out=$3 tar=${4:-}
checkout=$here/../..
commit=$(git -C "$checkout" rev-parse --quiet --verify "$1^{commit}") || die "the commit $1 is missing: git fetch --unshallow"
[ -z "$tar" ] || [ -f "$tar" ] || die "there is no image $tar"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The cache keeps the image, because its commit never changes.
tar=${tar:-$cache/cluster/images/operator-$commit.tar}
if [ ! -f "$tar" ]; then
  say "Building the operator of commit $1"
  mkdir -p "$work/source" "${tar%/*}"
  git -C "$checkout" archive "$commit" | tar -x -C "$work/source"
  IMAGE_NAME=$image IMAGE_TAR=$tar.part IMAGE_FORMAT=OCI "$here/../with-earlier-maven.sh" "$work/source" "$work/source/hack/image.sh"
  mv "$tar.part" "$tar"
fi

# The earlier image is renamed, because it would otherwise replace the present image of the same name on the Nodes.
mkdir -p "$work/image" "$out"
tar -xf "$tar" -C "$work/image"
[ -f "$work/image/index.json" ] || die "$tar is no OCI image"
jq --arg name "$image" '.manifests[].annotations = {"org.opencontainers.image.ref.name": $name}' "$work/image/index.json" >"$work/index"
mv "$work/index" "$work/image/index.json"
tar -cf "$out/earlier.tar" -C "$work/image" oci-layout index.json blobs

rm -rf "${out:?}/helm"
git -C "$checkout" archive "$commit" helm | tar -x -C "$out"
