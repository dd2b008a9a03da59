#!/usr/bin/env bash
# Makes the container image as a tar, without a daemon and without a registry. make image-check starts it.
#   IMAGE_NAME    name and tag (default redis-maintenance-operator:VERSION: the tag that chart and kustomization ask for)
#   IMAGE_TAR     where to (default target/image.tar)
#   IMAGE_BASE    a base image as a tar (docker save, skopeo copy … docker-archive:) with Java 25 or newer on its PATH;
#                 without it one is made of this machine's newest JDK and a C library (rootfs.sh has its settings)
#   IMAGE_FORMAT  OCI (default) or Docker: what docker load took before version 25
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
stage=target/image
version=$(project_version)
name=${IMAGE_NAME:-redis-maintenance-operator:$version}
tar=${IMAGE_TAR:-target/image.tar}

# The base comes first: where it cannot be made, no minute is spent on the rest.
[ -n "${IMAGE_BASE:-}" ] || hack/rootfs.sh "$stage/rootfs"
hack/package.sh

# The cache of layers tells files apart by name and time, and all have one time here: it would give those of the last image.
rm -rf "$stage/app" "$stage/cache"
mkdir -p "$stage/app"
cp -r target/quarkus-app/. "$stage/app/"
cp target/sbom.json "$stage/app/"
java -cp "target/test-classes:target/classes:$(cat target/image.classpath)" -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
  dev.redismaintenance.tools.image.Image "$stage" "$tar" "$name" "$version" "${IMAGE_BASE:-}" "${IMAGE_FORMAT:-OCI}"
