#!/usr/bin/env bash
# Builds image tars from the packages of Debian and conda-forge, without a registry, and prints their paths:
#   images.sh NAME...    such as valkey/valkey:9.1, localhost/curl:1, and localhost/pause:1, which every Node needs
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
. "$here/../debian-packages.sh"
. "$here/../conda-packages.sh"
images=$cache/cluster/images
mkdir -p "$images"

root_of() { # DIR : creates the files that every image has
  mkdir -p "$1"/usr/{bin,sbin,lib,lib64} "$1"/{etc,tmp,data,proc,sys,dev,run,root,var}
  chmod 1777 "$1/tmp" "$1/data"
  local link
  for link in bin sbin lib lib64; do ln -s usr/$link "$1/$link"; done
  printf 'root:x:0:0::/root:/bin/sh\nserver:x:999:999::/data:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n' >"$1/etc/passwd"
  printf 'root:x:0:\nserver:x:999:\nnogroup:x:65534:\n' >"$1/etc/group"
  cp "$CLUSTER_BIN/busybox" "$1/usr/bin/busybox"
}

# Adds busybox, which provides a shell and the usual utilities.
tools_of() { # DIR
  local tool
  for tool in $("$CLUSTER_BIN/busybox" --list); do [ -e "$1/usr/bin/$tool" ] || ln -s busybox "$1/usr/bin/$tool"; done
}

pack() { # DIR TAR NAME COMMAND...
  local root=$1 tar=$2 name=$3 work=$1.image sum machine
  shift 3
  case $(uname -m) in aarch64 | arm64) machine=arm64 ;; *) machine=amd64 ;; esac
  mkdir "$work"
  tar -C "$root" --owner=0 --group=0 --numeric-owner -cf "$work/layer.tar" .
  sum=$(sha256sum "$work/layer.tar" | cut -d' ' -f1)
  printf '%s\n' "$@" | jq -nRc --arg sum "sha256:$sum" --arg machine $machine '{
    architecture: $machine, os: "linux", rootfs: {type: "layers", diff_ids: [$sum]},
    config: {Env: ["PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin"], WorkingDir: "/data", Cmd: [inputs]}}' >"$work/config.json"
  jq -nc --arg name "$name" '[{Config: "config.json", RepoTags: [$name], Layers: ["layer.tar"]}]' >"$work/manifest.json"
  tar -C "$work" -cf "$tar.part" manifest.json config.json layer.tar
  mv "$tar.part" "$tar"
}

add_debian() { # DIR SUITE PACKAGE...
  debian_unpack "$2" "$1.debian" "${@:3}" || die "the image needs these packages of Debian $2: ${*:3}"
  tar -C "$1.debian" --exclude=./usr/share -c . | tar -C "$1" -x --keep-directory-symlink
}

add_server() { # DIR PRODUCT:MAJOR.MINOR
  local product=${2%:*} suite version
  if suite=$(debian_suite_of "$2"); then
    add_debian "$1" "$suite" "$product-server" "$product-tools"
  else
    # The programs of conda-forge bring all their libraries but the C library.
    add_debian "$1" trixie libc6
    conda_unpack "$1.conda" "$product-server=${2#*:}" || die "the image needs $2 from conda-forge: $(conda_advice)"
    cp -a "$1.conda/bin/$product"-* "$1/usr/bin"
    cp -a "$1.conda"/lib/*.so.* "$1/usr/lib"
  fi
  version=$(chroot "$1" "/usr/bin/$product-server" --version)
  [[ $version == *" v=${2#*:}."* ]] || die "the image needs $2, but the package has ${version%% sha*}"
}

make_image() { # NAME TAR
  local short=${1##*/}
  work=$(mktemp -d "$images/work.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  root_of "$work/root"
  case $short in
    pause:1) set -- "$@" sleep infinity ;;
    curl:1)
      add_debian "$work/root" trixie curl
      set -- "$@" sleep infinity
      ;;
    valkey:8.1 | valkey:9.1 | redis:7.0 | redis:8.0)
      add_server "$work/root" "$short"
      set -- "$@" "${short%:*}-server" --protected-mode no
      ;;
    *) die "no image $1 can be made here: valkey/valkey:8.1, valkey/valkey:9.1, redis:7.0, redis:8.0" ;;
  esac
  tools_of "$work/root"
  pack "$work/root" "$2" "$1" "${@:3}"
  rm -rf "$work"
}

exec 9>"$images/.lock"
flock 9
for name in "$@"; do
  tar=$images/${name//[\/:]/_}.tar
  if [ ! -e "$tar" ]; then
    make_image "$name" "$tar"
    say "images: $name ($(du -m "$tar" | cut -f1) MiB)"
  fi
  echo "$tar"
done
