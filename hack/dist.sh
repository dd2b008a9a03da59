#!/usr/bin/env bash
# Writes a release into target/dist. Every file gets the version of pom.xml. The script needs a JDK, Maven and kubectl, but no root.
#   IMAGE_NAME   the image that install.yaml and the chart run (default redis-maintenance-operator); without a tag it gets the version
#   DIST_URL     the address of the folder from which krew downloads the plugin; without it, krew needs --archive
#   DIST_IMAGE   whether the release has the image as image.tar (default: true on Linux; other systems cannot build the image)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
umask 022
project=redis-maintenance-operator
version=$(project_version)
out=target/dist.part
stage=target/dist.stage

read_settings() {
  local host='[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?(:[0-9]+)?' part='[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*' pattern
  repository=${IMAGE_NAME:-$project}
  tag=$version
  if [[ ${repository##*/} == *:* ]]; then
    tag=${repository##*:}
    repository=${repository%:*}
  fi
  pattern="^($host/)?$part(/$part)*:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}\$"
  [[ $repository:$tag =~ $pattern ]] ||
    die "IMAGE_NAME is '$IMAGE_NAME', but must be [REGISTRY/]NAME[:TAG], with NAME in lower case and without a digest"
  [[ $repository != REGISTRY/* ]] || die "IMAGE_NAME is '$IMAGE_NAME': replace REGISTRY with the address of your registry"

  url=${DIST_URL:-}
  pattern="^https?://$host(/[A-Za-z0-9._~%+@/-]*)?\$"
  [[ -z $url || $url =~ $pattern ]] || die "DIST_URL is '$url', but must be the http or https address of a folder, without a query"

  with_image=false
  [ "$(uname -s)" != Linux ] || with_image=true
  with_image=${DIST_IMAGE:-$with_image}
  [[ $with_image == true || $with_image == false ]] || die "DIST_IMAGE is '$with_image', but must be true or false"
}

find_tools() {
  local dir
  read -ra mvn <<<"${MVN:-mvn -B}"
  command -v "${mvn[0]}" >/dev/null || die "${mvn[0]} is missing: install Maven 3.10 and JDK 25"
  if ! kubectl=$(type -P kubectl); then
    dir=$(hack/kube-binaries.sh kubectl) || die "kubectl is missing; its kustomize writes install.yaml"
    kubectl=$dir/kubectl
  fi
}

sha256() { if command -v sha256sum >/dev/null; then sha256sum "$@"; else shasum -a 256 "$@"; fi; }

# With these options, GNU tar writes the same archive for the same files. The tar of macOS must leave out its "._" files.
archive() { # FILE DIR ENTRY...
  local file=$1 options=(--format=ustar)
  shift
  [[ $(tar --version) != *GNU* ]] || options+=(--sort=name --mtime=2000-01-01T00:00:00Z --owner=0 --group=0 --numeric-owner "--mode=go=rX")
  COPYFILE_DISABLE=1 tar "${options[@]}" -cf - -C "$@" | gzip -n >"$file"
}

build() {
  if [ "$with_image" = true ]; then
    IMAGE_NAME=$repository:$tag IMAGE_TAR=$out/image.tar hack/image.sh ||
      die "the image was not built; DIST_IMAGE=false leaves it out, and make push then needs Docker"
  else
    hack/package.sh
  fi
  cp target/sbom.json "$out/"
}

install_yaml() {
  cat >"$stage/kustomization.yaml" <<END
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../k8s/overlays/cluster]
labels: [{ pairs: { app.kubernetes.io/version: "$version" } }]
images: [{ name: $project, newName: "$repository", newTag: "$tag" }]
END
  {
    echo "# $project $version for all namespaces, with the webhook and spec.nodeName: kubectl apply -f install.yaml"
    echo "# Delete all NodeMaintenances before you uninstall it, because only the operator can restore the clusters."
    "$kubectl" kustomize "$stage"
  } >"$out/install.yaml"
}

# A chart package is the chart's folder as an archive, so users of install.yaml need no Helm to build a release.
chart() {
  local from=helm/$project to=$stage/$project ignored chart_tag=$tag
  cp -R "$from" "$to"
  while IFS= read -r ignored; do rm "$to/$ignored"; done <"$from/.helmignore"
  cp LICENSE "$to/"
  sed -e "s|^version: .*|version: $version|" -e "s|^appVersion: .*|appVersion: \"$version\"|" "$from/Chart.yaml" >"$to/Chart.yaml"
  # image.tag stays empty if the tag is the version. Otherwise helm upgrade --reuse-values would keep this release's image.
  [ "$tag" != "$version" ] || chart_tag=
  sed -e "s|^  repository: .*|  repository: \"$repository\"|" -e "s|^  tag: .*|  tag: \"$chart_tag\"|" \
    "$from/values.yaml" >"$to/values.yaml"
  archive "$out/$project-$version.tgz" "$stage" "$project"
}

plugin() {
  local file=kubectl-rladmin-$version.tar.gz
  awk -v line="# Version $version of $project." '{ print } NR == 1 { print line }' k8s/rladmin/kubectl-rladmin >"$stage/kubectl-rladmin"
  chmod 755 "$stage/kubectl-rladmin"
  cp LICENSE "$stage/"
  archive "$out/$file" "$stage" kubectl-rladmin LICENSE
  cat >"$out/rladmin.yaml" <<END
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: rladmin
spec:
  version: v$version
  shortDescription: Maintenance mode for Redis and Valkey clusters
  description: |
    Switches the maintenance mode of Redis and Valkey pods on and off,
    with the commands of rladmin.
  caveats: |
    This plugin needs bash, and $project in the cluster.
  platforms:
    - selector:
        matchExpressions:
          - { key: os, operator: In, values: [darwin, linux] }
      uri: "${url:+${url%/}/}$file"
      sha256: "$(sha256 <"$out/$file" | cut -d' ' -f1)"
      bin: kubectl-rladmin
      files:
        - { from: kubectl-rladmin, to: . }
        - { from: LICENSE, to: . }
END
}

read_settings
find_tools
rm -rf target/dist "$out" "$stage"
trap 'rm -rf "$out" "$stage"' EXIT
mkdir -p "$out" "$stage"
install_yaml
chart
plugin
build
sums=$(cd "$out" && sha256 -- *)
echo "$sums" >"$out/SHA256SUMS"
mv "$out" target/dist
say "dist: version $version is in target/dist, for the image $repository:$tag"
[[ $repository == */* ]] || say "dist: no cluster can pull that image; set IMAGE_NAME=REGISTRY/$project"
