#!/usr/bin/env bash
# Lists the Java files and shell scripts that match these git pathspecs and are not in older-files.txt.
# The list is committed because a shallow clone has no history to compute it from.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
list=hack/older-files.txt

# A moved file would otherwise count as new, and make format would rewrite all of it.
gone=$(grep -v '^#' "$list" | while IFS= read -r file; do [ -f "$file" ] || echo "  $file"; done)
[ -z "$gone" ] || die "$list names files that do not exist. Correct the line of a moved file, and remove the line of a deleted file:
$gone"

# A script is recognised by its first line, since the kubectl plugin has no suffix.
is_script() { grep -qE '^#!.*[/ ](ba)?sh$|^# shellcheck shell=' <(head -1 "$1"); }

files=$(git ls-files --cached --others --exclude-standard -- "$@" | awk 'NR == FNR { skip[$0]; next } !($0 in skip)' "$list" -)
while IFS= read -r file; do
  if [ -f "$file" ] && { [[ $file == *.java ]] || is_script "$file"; }; then echo "$file"; fi
done <<<"$files"
