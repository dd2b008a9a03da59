#!/usr/bin/env bash
# Runs shellcheck, Spotless and Error Prone on files that are newer than the first release, and actionlint on the workflows.
# Error Prone needs compiled classes (make test).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mvn=${MVN:-mvn -B}
listed=$(hack/newer-files.sh ':!*.java')
mapfile -t scripts <<<"$listed"

hack/shellcheck.sh "${scripts[@]}"
hack/actionlint.sh

hack/format.sh check

mapfile -t new < <(hack/newer-files.sh 'src/*.java')
[ -f target/lint.classpath ] || $mvn -q dependency:build-classpath -Dmdep.outputFile=target/lint.classpath -Dmdep.includeScope=test
[ -f target/lint.tool ] || $mvn -q -f hack/lint.xml dependency:build-classpath -Dmdep.outputFile="$PWD/target/lint.tool"
exports=()
for package in api code comp file main model parser processing tree util; do exports+=("-J--add-exports=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED"); done
for package in code comp; do exports+=("-J--add-opens=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED"); done
out=$(mktemp -d); trap 'rm -rf "$out"' EXIT
echo "lint: ${#new[@]} files"
# Off: forms of Javadoc, timers that run until their process ends, String.split (the alternative is another library), what only tests do,
# and named templates of several lines.
off=(MissingSummary FutureReturnValueIgnored StringSplitter UnnecessaryAsync ArrayRecordComponent EnumOrdinal InlineFormatString)
javac "${exports[@]}" -J-Xmx1g --release 25 -parameters -proc:none -Werror -XDcompilePolicy=simple --should-stop=ifError=FLOW -Xmaxwarns 1000 \
  -processorpath "$(cat target/lint.tool)" "-Xplugin:ErrorProne $(printf -- '-Xep:%s:OFF ' "${off[@]}")" \
  -classpath "target/classes:target/test-classes:$(cat target/lint.classpath)" -d "$out" "${new[@]}"
