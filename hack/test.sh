#!/usr/bin/env bash
# Runs Maven with these arguments. Then prints the 20 slowest test classes and what was skipped, also after a failure.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
shopt -s nullglob
read -ra mvn <<<"${MVN:-mvn -B}"

rm -rf target/surefire-reports target/failsafe-reports
status=0
"${mvn[@]}" "$@" || status=$?

reports=(target/{surefire,failsafe}-reports/TEST-*.xml)
if [ "${#reports[@]}" -gt 0 ]; then
  echo "Slowest test classes, in seconds:"
  sed -nE 's/^<testsuite .* name="([^"]*\.)?([^".]*)" time="([0-9.]*)".*/\3 \2/p' "${reports[@]}" |
    sort -rn | awk 'NR <= 20 { printf "%6d  %s\n", $1, $2 }'
  # A skipped test has its reason in an attribute, or in the first line of a stack trace.
  skipped=$(sed -nE -e 's/^ *<skipped message="([^"]*)".*/\1/p;t' -e 's/^ *<skipped[^>]*>.*Exception: (Assumption failed: )?//p' "${reports[@]}" |
    sed -e 's/&apos;/'"'"'/g; s/&quot;/"/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g' | sort | uniq -c)
  [ -z "$skipped" ] || printf 'Skipped tests, by reason:\n%s\n' "$skipped"
fi
printf 'The run took %d min %d s.\n' $((SECONDS / 60)) $((SECONDS % 60))
exit "$status"
