#!/usr/bin/env bash
# A real Kubernetes cluster on this machine: a control plane, and Nodes with kubelet, containerd and pods that are real containers.
# It runs in separate network namespaces without a route to the outside. It needs root and Linux, and starts in about 15 s.
#   cluster.sh run COMMAND...    runs the command with the KUBECONFIG of a new cluster, and always removes the cluster afterwards.
#                                CLUSTER_KEEP=true: keeps the cluster when the command has ended
#   cluster.sh check             checks that this machine can run a cluster and has all programs
#   cluster.sh up                removes the remains of an earlier cluster and starts a new one
#   cluster.sh exec COMMAND...   runs the command in the cluster's network with its KUBECONFIG, such as kubectl get pods -A
#   cluster.sh load TAR          imports an image into each running Node; pods that start afterwards use it
#   cluster.sh down              stops and removes the cluster; the logs stay until the next one starts
# settings.sh has the settings, node.sh powers a Node off and on.
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"

check() {
  [ "$(uname -s)" = Linux ] || die "a cluster of its own takes Linux; make e2e KUBECONFIG=FILE takes one of yours, such as kind"
  [ "$(id -u)" = 0 ] || die "a cluster of its own takes root; make e2e KUBECONFIG=FILE takes one of yours, such as kind"
  local program missing=()
  for program in ip:iproute2 nft:nftables iptables:iptables jq:jq openssl:openssl nsenter:util-linux; do
    command -v "${program%:*}" >/dev/null || missing+=("${program#*:}")
  done
  [ ${#missing[@]} = 0 ] || die "missing on this machine: apt-get install ${missing[*]}"
  "$here/../cluster-binaries.sh" "$CLUSTER_BIN"
}

lock() {
  mkdir -p "$(dirname "$CLUSTER_STATE")"
  exec 9>"$CLUSTER_STATE.lock"
  flock -n 9 || die "another run has the cluster $CLUSTER_NAME; CLUSTER_NAME=NAME takes another one"
}

up() {
  local n began=$SECONDS
  down
  rm -rf "$CLUSTER_STATE/log"
  mkdir -p "$CLUSTER_STATE"/{pki,log,run,conf,node}
  chmod 700 "$CLUSTER_STATE"
  echo "$CLUSTER_IMAGES" >"$CLUSTER_STATE/conf/images"
  ip netns add "$network"
  "$here/control-plane.sh"
  for n in $(seq 0 "$CLUSTER_WORKERS"); do "$here/node.sh" start "$(node_name "$n")"; done
  for n in $(seq 0 "$CLUSTER_WORKERS"); do "$here/node.sh" ready "$(node_name "$n")"; done
  say "cluster: $CLUSTER_NAME has $((CLUSTER_WORKERS + 1)) Nodes after $((SECONDS - began)) s"
}

down() {
  local file name
  for file in "$CLUSTER_STATE"/run/*.pid; do
    [ -e "$file" ] || continue
    name=$(basename "$file" .pid)
    case $name in control-plane | worker-*) "$here/node.sh" stop "$name" ;; *) end "$name" ;; esac
  done
  if [ -e "/run/netns/$network" ]; then ip netns del "$network"; fi
  rm -rf "$CLUSTER_STATE"/{pki,run,conf,node,etcd,volumes,admin.kubeconfig}
}

load() { # TAR
  local tar file name
  tar=$(realpath -e "$1")
  alive control-plane || die "the cluster $CLUSTER_NAME does not run"
  for file in "$CLUSTER_STATE"/run/{control-plane,worker-*}.pid; do
    name=$(basename "$file" .pid)
    if alive "$name"; then "$here/node.sh" exec "$name" ctr -n k8s.io images import --local - <"$tar" >/dev/null; fi
  done
  # A Node that starts later imports this image last, so that the image replaces an older image of the same name.
  echo "$tar" >>"$CLUSTER_STATE/conf/images"
}

command=0
stopped() { # STATUS
  trap '' INT TERM HUP
  if [ $command != 0 ]; then
    kill -TERM $command 2>/dev/null || true
    wait $command || true
  fi
  exit "$1"
}

run() {
  trap 'trap "" INT TERM HUP; down' EXIT
  trap 'stopped 130' INT
  trap 'stopped 143' TERM HUP
  up
  # Runs in the background, because bash handles a signal only after the foreground command has ended.
  "$here/cluster.sh" exec "$@" 9>&- &
  command=$!
  local status=0
  wait $command || status=$?
  command=0
  if [ "${CLUSTER_KEEP:-false}" = true ]; then
    trap - EXIT
    say "cluster: $CLUSTER_NAME stays; hack/cluster/cluster.sh exec kubectl get pods -A, and hack/cluster/cluster.sh down"
  fi
  exit $status
}

case ${1:-} in
  check) check ;;
  load) load "${2:?cluster.sh load TAR}" ;;
  run | up | down)
    [ "$1" = down ] || check
    lock
    "$@"
    ;;
  exec)
    shift
    in_network "$@"
    exec "$@"
    ;;
  *)
    sed -n '2,/^[^#]/{/^#/p}' "$0" >&2
    exit 2
    ;;
esac
