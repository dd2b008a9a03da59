#!/usr/bin/env bash
# Tries a release as a new user would: it clones the last commit by a file:// address, runs make dist there, and installs those files
# in a real cluster (hack/cluster, root). It works in a directory outside the checkout.
#   DIST_CHECK_PARTS   some of the parts that the variable "all" lists below (default: all of them)
#   DIST_CHECK_DIR     a directory that keeps the built release for later runs (default: a temporary directory)
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../common.sh"
checkout=$(realpath "$here/../..")
all="manifest chart manifest-from-ba9cb2e7 chart-from-ba9cb2e7 manifest-from-76956e47 chart-from-76956e47 upgrade-6dd4899 upgrade-498532b"
read -ra parts <<<"${DIST_CHECK_PARTS:-$all}"
for part in "${parts[@]}"; do [[ " $all " == *" $part "* ]] || die "DIST_CHECK_PARTS has '$part', which is none of: $all"; done
export CLUSTER_NAME=${CLUSTER_NAME:-dist}
"$checkout/hack/cluster/cluster.sh" check

work=${DIST_CHECK_DIR:-$(mktemp -d)}
[ -n "${DIST_CHECK_DIR:-}" ] || trap 'rm -rf "$work"' EXIT
mkdir -p "$work"
cd "$work"

# Only the release and the client of the end-to-end tests are kept. The clone is removed, so that no later step can depend on its files.
build_release() {
  rm -rf clone traffic
  git clone -q "file://$checkout" clone
  make -C clone dist IMAGE_NAME=localhost/redis-maintenance-operator DIST_IMAGE=true
  mkdir traffic
  # A ConfigMap holds 1 MiB, so the jar has only the classes that TrafficPod.isOfClient selects.
  (cd clone/target/test-classes && find dev/redismaintenance/{ground,tools/e2e} -maxdepth 1 -name '*.class' ! -name '*Test*') |
    grep -E '/ground/|/(LiveTraffic|Told|WriteHistory)[$.]' |
    sed 's|^|-C clone/target/test-classes |' | xargs jar cf traffic/traffic.jar
  tr : '\n' <clone/target/image.classpath | grep -E '/(awaitility|hamcrest)-[0-9.]+\.jar$' | xargs cp -t traffic
  mv clone/target/dist dist
  rm -rf clone
}

# The cache keeps the image of an earlier version, because its commit never changes.
build_earlier() { # COMMIT
  local tar=$cache/dist-check/$1.tar
  rm -rf "$1"
  git clone -q "file://$checkout" "$1"
  git -C "$1" checkout -q "$1"
  if [ ! -f "$tar" ]; then
    mkdir -p "${tar%/*}"
    "$here/../with-earlier-maven.sh" "$1" make -C "$1" image \
      IMAGE_NAME="localhost/redis-maintenance-operator:$1" IMAGE_TAR="$tar.part"
    mv "$tar.part" "$tar"
  fi
  CLUSTER_IMAGES+=" $tar"
}

# The earlier release keeps its own version as the image's tag, so the files of the new release must change the image.
build_earlier_release() { # COMMIT
  local kept=$cache/dist-check/dist-$1
  if [ ! -d "$kept" ]; then
    rm -rf "$1" "$kept.part"
    git clone -q "file://$checkout" "$1"
    git -C "$1" checkout -q "$1"
    "$here/../with-earlier-maven.sh" "$1" make -C "$1" dist IMAGE_NAME=localhost/redis-maintenance-operator DIST_IMAGE=true
    mkdir -p "${kept%/*}"
    mv "$1/target/dist" "$kept.part"
    mv "$kept.part" "$kept"
  fi
  ln -sfn "$kept" "dist-$1"
  CLUSTER_IMAGES+=" $kept/image.tar"
}

[ -d dist ] || build_release
(cd dist && sha256sum --check SHA256SUMS)
CLUSTER_IMAGES="$PWD/dist/image.tar $("$checkout/hack/cluster/images.sh" localhost/pause:1 localhost/curl:1 valkey/valkey:9.1 | xargs)"
for part in "${parts[@]}"; do
  if [[ $part == upgrade-* ]]; then build_earlier "${part#upgrade-}"; fi
done
for commit in ba9cb2e7 76956e47; do
  if [[ ${parts[*]} == *-from-$commit* ]]; then build_earlier_release "$commit"; fi
done
export CLUSTER_IMAGES
"$checkout/hack/cluster/cluster.sh" run "$here/parts.sh" "${parts[@]}"
