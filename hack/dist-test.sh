#!/usr/bin/env bash
# Checks the files that make dist has written, in a few seconds and without a cluster. It needs the same IMAGE_NAME and DIST_URL.
# Helm comes from the PATH, else from conda-forge. make dist-check installs the files in a real cluster.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
. hack/conda-packages.sh
dist=target/dist
[ -f $dist/SHA256SUMS ] || die "there is no $dist/SHA256SUMS: make dist"
helm=$(conda_program helm kubernetes-helm) || die "helm is missing: $(conda_advice), or put it on the PATH"
version=$(project_version)
image=${IMAGE_NAME:-redis-maintenance-operator}
[[ ${image##*/} == *:* ]] || image+=:$version
chart=$dist/redis-maintenance-operator-$version.tgz
plugin=kubectl-rladmin-$version.tar.gz
passed=0 failed=0

expect() { # SENTENCE EXPECTED ACTUAL
  if [ "$2" = "$3" ]; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    say "not true: $1"$'\n'"  expected: $2"$'\n'"  actual:   $3"
  fi
}

# Prints the distinct values of a key in the YAML on stdin.
values() { sed -n "s|^[ -]*$1: ||p" | tr -d '"' | sort -u | xargs; }

refuses() { # SETTING=VALUE
  local told status=0
  told=$(env "$1" MVN=false hack/dist.sh 2>&1) || status=$?
  expect "make dist refuses $1 and names it" "1 dist.sh: ${1%%=*} is '${1#*=}'" "$status $(grep -o "^[^']*'[^']*'" <<<"$told")"
}

for setting in IMAGE_NAME={Upper,'a b','a|b',a:,a/,REGISTRY/a,https://localhost/a,a@sha256:00} DIST_URL={folder,'https://localhost/"'} \
  DIST_IMAGE=yes; do
  refuses "$setting"
done

expect "SHA256SUMS has the right sum of every other file, also after a refused run" \
  "$(find $dist -type f ! -name SHA256SUMS -printf '%f: OK\n' | sort)" "$(cd $dist && sha256sum --check SHA256SUMS | sort)"

expect "install.yaml runs the image" "$image" "$(values image <$dist/install.yaml)"
expect "install.yaml has one version" "$version" "$(values app.kubernetes.io/version <$dist/install.yaml)"
expect "install.yaml begins with the namespace and both CRDs, and ends with the webhook" \
  "Namespace CustomResourceDefinition CustomResourceDefinition ValidatingWebhookConfiguration" \
  "$(sed -n 's/^kind: //p' $dist/install.yaml | sed -n '1,3p;$p' | xargs)"
expect "install.yaml allows the eviction of pods, which nodeName needs" 1 \
  "$(sed '/^kind: ValidatingAdmissionPolicy$/,$d' $dist/install.yaml | grep -c -- '- pods/eviction')"

"$helm" lint --quiet --strict "$chart"
rendered=$("$helm" template --kube-version 1.34.0 operator "$chart")
expect "the chart runs the image by default" "$image" "$(values image <<<"$rendered")"
expect "the chart has one version" "$version $version" "$("$helm" show chart "$chart" | awk '/^(appV|v)ersion:/ { print $2 }' | xargs)"
expect "the chart renders the same kinds as its source" \
  "$("$helm" template --kube-version 1.34.0 operator helm/redis-maintenance-operator --set image.repository=any | values kind)" \
  "$(values kind <<<"$rendered")"

expect "the plugin's archive has the program and the licence" "-rwxr-xr-x kubectl-rladmin -rw-r--r-- LICENSE" \
  "$(tar -tvzf "$dist/$plugin" | awk '{ print $1, $NF }' | xargs)"
expect "the plugin is its source with a line for the version" "> # Version $version of redis-maintenance-operator." \
  "$(tar -xzOf "$dist/$plugin" kubectl-rladmin | diff k8s/rladmin/kubectl-rladmin - | sed 1d)"
expect "the krew manifest has the version" "v$version" "$(values version <$dist/rladmin.yaml)"
expect "the krew manifest has the archive's sum" "$(sha256sum <"$dist/$plugin" | cut -d' ' -f1)" "$(values sha256 <$dist/rladmin.yaml)"
expect "the krew manifest has the archive's address" "${DIST_URL:+${DIST_URL%/}/}$plugin" "$(values uri <$dist/rladmin.yaml)"

expect "the SBOM describes this version" "$version" "$(jq -r .metadata.component.version $dist/sbom.json)"
expect "the SBOM lists what is shipped, and no library of the tests or the build" jedis \
  "$(jq -r '.components[].name | select(. == "jedis" or . == "awaitility" or . == "qute-core")' $dist/sbom.json)"
if [ -f $dist/image.tar ]; then
  expect "the image's archive has the image's name" "$image" \
    "$(tar -xOf $dist/image.tar index.json | jq -r '.manifests[].annotations["org.opencontainers.image.ref.name"]')"
fi

notes=$(hack/release/notes.sh https://localhost/files)
expect "the release notes have no section of another version" 0 "$(grep -c '^## ' <<<"$notes")"
expect "the release notes have no relative link" 0 "$(grep -cE '\]\([^):]+\)' <<<"$notes")"

echo "dist-test: $passed passed, $failed failed"
[ "$failed" = 0 ]
