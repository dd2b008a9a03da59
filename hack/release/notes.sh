#!/usr/bin/env bash
# Prints the section of CHANGELOG.md for the version of pom.xml.
#   notes.sh ADDRESS    ADDRESS is put before each relative link, because the notes are read outside the repository
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. hack/common.sh
address=${1:?notes.sh ADDRESS}
version=$(project_version)

notes=$(awk -v version="$version" '/^## / { wanted = $2 == version; next } wanted' CHANGELOG.md)
[ -n "$notes" ] || die "CHANGELOG.md says nothing under '## $version'"
sed -E -e '/./,$!d' -e "s|\]\(([^):]+)\)|](${address%/}/\1)|g" <<<"$notes"
