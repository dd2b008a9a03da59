#!/usr/bin/env bash
# One Node is a network namespace on the cluster's bridge, with pid, mount, uts and ipc namespaces.
# containerd, kubelet and kube-proxy run in them.
#   node.sh stop NODE           cuts its power; its disk is kept
#   node.sh start NODE          powers it on; a new name, such as worker-4, adds a worker
#   node.sh ready NODE          waits until it has become Ready after its start
#   node.sh exec NODE COMMAND   runs the command inside it, such as ctr -n k8s.io images ls
#   node.sh signal NODE CONTAINER SIGNAL   sends a signal, such as SIGSTOP, to the main process of the container with this ID
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
[ $# -ge 2 ] || { sed -n '2,/^[^#]/{/^#/p}' "$0" >&2; exit 2; }
in_network "$0" "$@"
command=$1 name=$2
n=$(node_number "$name")
shift 2
namespace=$network-$name
disk=$CLUSTER_STATE/node/$name

# Prints the Node's cgroups: one for each hierarchy of cgroup v1, or the single one of v2.
cgroups() {
  local top
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    echo "/sys/fs/cgroup/$namespace"
  else
    for top in /sys/fs/cgroup/*/; do if [ -f "$top/cgroup.procs" ]; then echo "$top$namespace"; fi; done
  fi
}

network_down() {
  if [ -e "/run/netns/$namespace" ]; then ip netns del "$namespace"; fi
  # The kernel deletes the link with the namespace, but only after a delay.
  ip link del "$name" 2>/dev/null || true
}

network_up() {
  local other
  network_down
  ip netns add "$namespace"
  ip link add "$name" type veth peer name eth0 netns "$namespace"
  ip link set "$name" master nodes up
  ip -n "$namespace" link set lo up
  ip -n "$namespace" address add "$(node_address "$n")/24" dev eth0
  ip -n "$namespace" link set eth0 up
  # This route lets the tests and the API server reach the pods. There is no default route, so no packet leaves.
  ip route replace "$(node_pods "$n")" via "$(node_address "$n")"
  for other in $(seq 0 19); do
    [ "$other" = "$n" ] || ip -n "$namespace" route replace "$(node_pods "$other")" via "$(node_address "$other")"
  done
}

start() {
  ! alive "$name" || return 0
  "$here/pki.sh" "$name"
  mkdir -p "$disk"/{containerd,kubelet,log,cni-cache,cni} /var/lib/kubelet /var/lib/cni
  rm -rf "$disk/faked"
  network_up
  local group file
  for group in $(cgroups); do
    mkdir -p "$group"
    for file in cpuset.cpus cpuset.mems; do
      case $group in */cpuset/*) cat "${group%/*}/$file" >"$group/$file" ;; esac
    done
  done
  launch "$name" nsenter "--net=/run/netns/$namespace" unshare --mount --pid --uts --ipc --fork --mount-proc --kill-child \
    bash "$here/node-init.sh" "$name"
}

stop() {
  end "$name"
  local group
  for group in $(cgroups); do
    for _ in $(seq 50); do
      [ -d "$group" ] || break
      find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.1
    done
  done
  network_down
}

# The node controller removes a Node's taints only some time after the Node has become Ready.
booted() {
  kubectl get node "$name" -o json | jq -e --arg boot "$(cat "$disk/faked/boot_id")" \
    '.status.nodeInfo.bootID == $boot and any(.status.conditions[]; .type == "Ready" and .status == "True")
      and all(.spec.taints[]?; .key != "node.kubernetes.io/not-ready" and .key != "node.kubernetes.io/unreachable")'
}

case $command in
  start | stop) $command ;;
  ready) until_ok 120 "$name" booted ;;
  exec) exec nsenter -t "$(cut -d' ' -f1 "/proc/$(pid_of "$name")/task/$(pid_of "$name")/children")" -a -- "$@" ;;
  signal) exec "$here/node.sh" exec "$name" ctr -n k8s.io tasks kill --signal "${2:?which signal?}" "$1" ;;
  *) die "$command is none of start, stop, ready, exec, signal" ;;
esac
