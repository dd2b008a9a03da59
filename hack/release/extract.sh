#!/usr/bin/env bash
# Writes the candidate's image for this computer's architecture to target/dist/image.tar, where the quickstart expects it.
# The image gets the name that install.yaml runs.
. "$(dirname "${BASH_SOURCE[0]}")/candidate.sh"

rm -f target/dist/image.tar
copy_candidate "docker-archive:target/dist/image.tar:$image"
