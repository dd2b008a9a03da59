#!/usr/bin/env bash
# Copies the candidate unchanged to the registry that install.yaml names, signs it, and prints NAME@DIGEST. The caller has logged in.
#   publish.sh [OPTION...]    the options go to cosign sign; without options, cosign signs with the identity of the workflow
. "$(dirname "${BASH_SOURCE[0]}")/candidate.sh"
[[ $image == */* ]] || die "the image $image names no registry: set IMAGE_NAME=REGISTRY/redis-maintenance-operator for make dist"
type -P cosign >/dev/null || die "cosign is missing: put it on the PATH"

digest_of() { skopeo inspect --raw "$1" | sha256sum | awk '{ print "sha256:" $1 }'; }
digest=$(digest_of "oci:$layout")
pinned=${image%:*}@$digest

if published=$(digest_of "docker://$image" 2>/dev/null) && [ "$published" != "$digest" ]; then
  die "$image is already another image, and workers do not pull a tag again: release a new version"
fi

# The tag comes last, so that it never names an unsigned image.
copy_candidate "docker://$pinned" --all --preserve-digests
cosign sign --yes --recursive "$@" "$pinned" >&2
copy_candidate "docker://$image" --all --preserve-digests
[ "$(digest_of "docker://$image")" = "$digest" ] || die "the registry does not serve $digest as $image"
echo "$pinned"
