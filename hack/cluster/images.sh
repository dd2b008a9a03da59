#!/usr/bin/env bash
# Builds image tars from Debian's server packages, without a registry, and prints their paths:
#   images.sh NAME...    such as valkey/valkey:9.1, localhost/curl:1, and localhost/pause:1, which every Node needs
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
. "$here/../debian-packages.sh"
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

make_image() { # NAME TAR
  local work suite version
  work=$(mktemp -d "$images/work.XXXXXX")
  root_of "$work/root"
  case $1 in
    localhost/pause:1) set -- "$@" sleep infinity ;;
    valkey/valkey:8.1 | */valkey:8.1) suite=trixie; set -- "$@" valkey-server --protected-mode no ;;
    valkey/valkey:9.1 | */valkey:9.1) suite=forky; set -- "$@" valkey-server --protected-mode no ;;
    redis:7.0 | */redis:7.0) suite=bookworm; set -- "$@" redis-server --protected-mode no ;;
    redis:8.0 | */redis:8.0) suite=forky; set -- "$@" redis-server --protected-mode no ;;
    localhost/curl:1)
      debian_unpack trixie "$work/packages" curl || { rm -rf "$work"; die "the image $1 needs Debian's curl"; }
      tar -C "$work/packages" --exclude=./usr/share -c . | tar -C "$work/root" -x --keep-directory-symlink
      set -- "$@" sleep infinity
      ;;
    *) rm -rf "$work"; die "no image $1 can be made here: valkey/valkey:8.1, valkey/valkey:9.1, redis:7.0, redis:8.0" ;;
  esac
  if [ -n "${suite:-}" ]; then
    debian_unpack "$suite" "$work/packages" "$3" "${3%-server}-tools" || { rm -rf "$work"; die "the image $1 needs Debian's $3"; }
    tar -C "$work/packages" --exclude=./usr/share -c . | tar -C "$work/root" -x --keep-directory-symlink
    version=$(chroot "$work/root" "/usr/bin/$3" --version)
    [[ $version == *" v=${1##*:}."* ]] || { rm -rf "$work"; die "the image $1 cannot be made: Debian $suite has ${version%% sha*}"; }
  fi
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
