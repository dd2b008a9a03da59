#!/usr/bin/env bash
# Lists the files that match these git pathspecs and are newer than the first release. Files that were only moved since are not.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
first=6dd4899
if ! git cat-file -e "$first^{commit}" 2>/dev/null; then
  echo "This clone has no commit $first, by which newer files are known: fetch the whole history." >&2
  exit 1
fi

# Renames are followed commit by commit, because git no longer recognises a file that was moved and later rewritten.
older_files() {
  {
    git ls-tree -r --name-only "$first"
    git log --reverse --format= --find-renames -l0 --diff-filter=R --name-status "$first..HEAD"
  } | awk -F '\t' 'NF == 1 { older[$1] } NF == 3 && ($2 in older) { delete older[$2]; older[$3] } END { for (file in older) print file }'
}

older=$(older_files)
{
  git diff --find-renames=40% -l0 --diff-filter=A --name-only "$first" -- "$@"
  git ls-files --others --exclude-standard -- "$@"
} | awk 'NR == FNR { older[$0]; next } !($0 in older)' <(echo "$older") -
