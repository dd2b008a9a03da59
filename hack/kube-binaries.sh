#!/usr/bin/env bash
# Puts programs of Kubernetes where kube-api-test and setup-envtest keep them, and prints that directory:
#   ${KUBE_API_TEST_DIR:-~/.kubeapitest}/k8s/VERSION-OS-ARCH/
#   kube-binaries.sh                       kube-apiserver, etcd and kubectl, which the tests take
#   kube-binaries.sh kubelet etcd ...      these, all of one version
# They are already there, else from the PATH, else from conda-forge (half a minute), else downloaded (only the three).
# etcd is from the PATH, Debian or conda-forge, except where it is downloaded.
#   KUBE_CONDA=no KUBE_DOWNLOAD=no         do not try that way
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/common.sh"
. "$here/debian-packages.sh"
. "$here/conda-packages.sh"

packaged=1.34.3 # the newest of this minor version on conda-forge
released=1.34.1 # the newest envtest archive of the same
oldest=1.30 # as the chart says
oldest_etcd=3.4.16 # the newest on conda-forge
envtest=https://github.com/kubernetes-sigs/controller-tools/releases/download
os=$(uname -s | tr '[:upper:]' '[:lower:]')
case $(uname -m) in x86_64 | amd64) arch=amd64 ;; aarch64 | arm64) arch=arm64 ;; *) arch=$(uname -m) ;; esac
top=${KUBE_API_TEST_DIR:-$HOME/.kubeapitest}/k8s
three=(etcd kube-apiserver kubectl)
programs=("$@")
[ $# -gt 0 ] || programs=("${three[@]}")
began=$SECONDS
took() { printf '%s s' $((SECONDS - began)); }

has_all() { # DIR
  local program
  for program in "${programs[@]}"; do [ -x "$1/$program" ] || return 1; done
}

# Prints the directory that has all of them, of the highest version where there are several.
complete() {
  local d
  for d in $(ls -d "$top"/*-"$os-$arch" 2>/dev/null | sort -Vr); do
    has_all "$d" && { echo "$d"; return; }
  done
  return 1
}

# The functions below are asked whether they worked, and in a question bash goes on after an error: each step says what its failure means.

take_etcd() { # PROGRAM DIR : copies it if it runs here and is new enough
  [ -x "$1" ] && at_least "$("$1" --version | sed -n 's/^etcd Version: //p')" "$oldest_etcd" &&
    cp "$1" "$2/etcd.part" && mv "$2/etcd.part" "$2/etcd"
}

etcd() { # DIR
  [[ " ${programs[*]} " == *" etcd "* && ! -x $1/etcd ]] || return 0
  take_etcd "$(type -P etcd)" "$1" && return
  local part status=0
  part=$(mktemp -d "$top/etcd.XXXXXX") || return 1
  { debian_unpack trixie "$part/debian" etcd-server && take_etcd "$part/debian/usr/bin/etcd" "$1"; } ||
    { [ "${KUBE_CONDA:-yes}" = yes ] && conda_unpack "$part/conda" "etcd>=$oldest_etcd" && take_etcd "$part/conda/bin/etcd" "$1"; } ||
    status=1
  rm -rf "$part"
  return $status
}

from_path() {
  local version dir program
  for program in kube-apiserver "${programs[@]}"; do [ "$program" = etcd ] || type -P "$program" >/dev/null || return 1; done
  version=$(kube-apiserver --version | sed -n 's/^Kubernetes v\([0-9.]*\).*/\1/p')
  at_least "$version" "$oldest" || { say "kube: the kube-apiserver on the PATH is not $oldest or later"; return 1; }
  dir=$top/$version-$os-$arch
  mkdir -p "$dir"
  for program in "${programs[@]}"; do
    [ "$program" = etcd ] || [ -x "$dir/$program" ] || ln -sf "$(realpath -s "$(type -P "$program")")" "$dir/$program" || return 1
  done
  etcd "$dir"
}

from_conda() {
  [ "${KUBE_CONDA:-yes}" = yes ] && conda_client >/dev/null || return 1
  local dir=$top/$packaged-$os-$arch part program packages=() found=()
  for program in "${programs[@]}"; do
    [ -x "$dir/$program" ] && continue
    case $program in
      etcd) continue ;;
      kubectl) packages+=(kubernetes-client=$packaged) ;;
      kubelet | kube-proxy) packages+=(kubernetes-node=$packaged) ;;
      *) packages+=(kubernetes-server=$packaged) ;;
    esac
    found+=("$program")
  done
  mkdir -p "$dir"
  if [ ${#found[@]} -gt 0 ]; then
    part=$(mktemp -d "$top/conda.XXXXXX") || return 1
    if conda_unpack "$part/env" "${packages[@]}"; then
      for program in "${found[@]}"; do mv "$(realpath "$part/env/bin/$program")" "$dir/$program" || return 1; done
    fi
    rm -rf "$part"
  fi
  etcd "$dir" && has_all "$dir"
}

download() {
  [ "${programs[*]}" = "${three[*]}" ] || return 1
  [ "${KUBE_DOWNLOAD:-yes}" = yes ] && command -v curl >/dev/null && command -v sha512sum >/dev/null || return 1
  local name=envtest-v$released-$os-$arch.tar.gz part sum
  part=$(mktemp -d "$top/download.XXXXXX")
  # A machine without the Internet must not wait here: five seconds to connect, five more without a byte.
  fetch() { curl -fsSL --connect-timeout 5 --speed-time 5 --speed-limit 1 -o "$part/$1" "$envtest/envtest-v$released/$1"; }
  if fetch "$name.sha512" 2>/dev/null && fetch "$name"; then
    sum=$(awk '{ print $1; exit }' "$part/$name.sha512")
    echo "$sum  $part/$name" | sha512sum --check --quiet >&2 || die "$name: checksum does not match"
    tar -xzf "$part/$name" -C "$part"
    rm -rf "${top:?}/$released-$os-$arch"
    mv "$part/controller-tools/envtest" "$top/$released-$os-$arch"
    rm -rf "$part"
    return 0
  fi
  rm -rf "$part"
  return 1
}

if there=$(complete); then
  say "kube: $there (already there)"
  echo "$there"
  exit
fi
lock "$top"
if there=$(complete); then
  how="made by another run"
elif from_path; then
  how="from the PATH"
elif from_conda; then
  how="from conda-forge in $(took)"
elif download; then
  how="downloaded in $(took)"
else
  missing "Kubernetes $oldest or later (${programs[*]}): $(conda_advice), or put these programs on the PATH."
  exit "$incomplete"
fi
there=$(complete)
say "kube: $there ($how)"
echo "$there"
