#!/usr/bin/env bash
# Puts every program that a Kubernetes cluster with kubelets and containers takes into one directory, without a registry of images:
#   cluster-binaries.sh DIR
# etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kube-proxy and kubectl (kube-binaries.sh);
# coredns and helm from conda-forge, else coredns from the PATH;
# from Debian packages containerd, containerd-shim-runc-v2, ctr, runc, busybox and cni/.
# hack/cluster runs them.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/common.sh"
. "$here/debian-packages.sh"
. "$here/conda-packages.sh"
out=$(realpath -m "${1:?cluster-binaries.sh DIR}")
mkdir -p "$out"
exec 8>"$out/.lock"
flock 8

kubernetes=(etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl)
from=$("$here/kube-binaries.sh" "${kubernetes[@]}")
for program in "${kubernetes[@]}"; do ln -sf "$from/$program" "$out/$program"; done

if [ ! -x "$out/coredns" ]; then
  if conda_unpack "$out/env" coredns kubernetes-helm; then
    ln -sf env/bin/coredns env/bin/helm "$out"
  else
    coredns=$(type -P coredns) || die "coredns is missing: $(conda_advice), or put it on the PATH"
    ln -sf "$coredns" "$out/coredns"
  fi
fi

# containerd and the plugins are linked statically or to an old C library.
# runc is of this machine's own release, since a newer one needs a newer library.
if [ ! -x "$out/runc" ]; then
  debian_usable || die "containerd and runc come from Debian's packages: use a Debian machine, or a cluster of yours with KUBECONFIG=FILE"
  rm -rf "$out/packages"*
  debian_unpack "${CLUSTER_SUITE:-trixie}" "$out/packages" containerd containernetworking-plugins busybox-static
  cp "$out"/packages/usr/bin/{containerd,containerd-shim-runc-v2,ctr,busybox} "$out"
  mkdir -p "$out/cni"
  cp "$out"/packages/usr/lib/cni/* "$out/cni"
  rm -rf "$out/packages"
  debian_unpack "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$out/packages" runc
  cp "$(find "$out/packages" -name runc -type f -perm -1 -print -quit)" "$out"
  rm -rf "$out/packages"
fi
say "cluster: $out has $("$out/kubelet" --version), $("$out/containerd" --version | cut -d' ' -f1,3), $("$out/runc" --version | head -1)"
