#!/usr/bin/env bash
# Lists the files that match these git pathspecs and are newer than the first release. Files that were only moved since are not.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
first=6dd4899
if ! git cat-file -e "$first^{commit}" 2>/dev/null; then
  echo "This clone has no commit $first, by which newer files are known: fetch the whole history." >&2
  exit 1
fi
git diff --find-renames=40% -l0 --diff-filter=A --name-only "$first" -- "$@"
git ls-files --others --exclude-standard -- "$@"
