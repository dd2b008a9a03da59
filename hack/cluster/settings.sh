# shellcheck shell=bash
# shellcheck disable=SC2034 # The scripts that source this file read its variables.
# Settings and helpers of the scripts beside it, which source it. Each setting may come from the environment.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${REDIS_MAINTENANCE_CACHE:-$HOME/.cache/redis-maintenance}
CLUSTER_NAME=${CLUSTER_NAME:-e2e}                            # concurrent clusters need different names
CLUSTER_WORKERS=${CLUSTER_WORKERS:-3}                        # Nodes beside the control plane's
CLUSTER_BIN=${CLUSTER_BIN:-$cache/cluster/bin}               # as hack/cluster-binaries.sh fills it
CLUSTER_STATE=${CLUSTER_STATE:-$cache/cluster/$CLUSTER_NAME} # its data, certificates and logs
CLUSTER_IMAGES=${CLUSTER_IMAGES:-}                           # image tars that each Node imports
export CLUSTER_NAME CLUSTER_WORKERS CLUSTER_BIN CLUSTER_STATE CLUSTER_IMAGES
export PATH=$CLUSTER_BIN:$PATH KUBECONFIG=$CLUSTER_STATE/admin.kubeconfig

network=redis-maintenance-$CLUSTER_NAME # the network namespace that has the control plane, and a bridge to the Nodes
pki=$CLUSTER_STATE/pki
control_plane=10.88.0.1
kubernetes_service=10.88.128.1
services=10.88.128.0/20
pods=10.88.64.0/18

say() { printf '%s\n' "$*" >&2; }
die() { say "${0##*/}: $*"; exit 1; }

# Nodes are numbered: 0 is control-plane, 1 is worker-1.
node_name() { if [ "$1" = 0 ]; then echo control-plane; else echo "worker-$1"; fi; }
node_number() {
  case $1 in
    control-plane) echo 0 ;;
    worker-[1-9] | worker-1[0-9]) echo "${1#worker-}" ;;
    *) die "there is no Node $1: control-plane, worker-1 to worker-$CLUSTER_WORKERS" ;;
  esac
}
node_address() { echo "10.88.0.$((10 + $1))"; }
node_pods() { echo "10.88.$((64 + $1)).0/24"; }

# in_network SCRIPT ARGUMENT... : re-executes the script in the cluster's network namespace, so that nothing listens on the host.
in_network() {
  [ -e "/run/netns/$network" ] || die "the cluster $CLUSTER_NAME does not run"
  [ "$(readlink /proc/self/ns/net)" = "net:[$(stat -L -c %i "/run/netns/$network")]" ] || exec nsenter "--net=/run/netns/$network" "$@"
}

start_time() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | awk '$1 != "Z" { print $20 }'; }

# Compares the recorded start time too, because another process may have reused the pid.
alive() { # NAME
  local pid at
  [ -s "$CLUSTER_STATE/run/$1.pid" ] || return 1
  read -r pid at <"$CLUSTER_STATE/run/$1.pid"
  [ "$(start_time "$pid" || true)" = "$at" ]
}
pid_of() { cut -d' ' -f1 "$CLUSTER_STATE/run/$1.pid"; }

launch() { # NAME COMMAND... : starts a new process group that inherits none of this script's locks
  local name=$1 pid
  shift
  alive "$name" && return
  setsid "$@" >>"$CLUSTER_STATE/log/$name.log" 2>&1 </dev/null 8>&- 9>&- &
  pid=$!
  echo "$pid $(start_time $pid)" >"$CLUSTER_STATE/run/$name.pid"
}

end() { # NAME : kills its process group; no state has to be saved, so there is no graceful shutdown
  if alive "$1"; then
    kill -KILL -- "-$(pid_of "$1")"
    for _ in $(seq 100); do
      alive "$1" || break
      sleep 0.1
    done
    ! alive "$1" || die "$1 does not end"
  fi
  rm -f "$CLUSTER_STATE/run/$1.pid"
}

until_ok() { # SECONDS WHAT COMMAND...
  local end=$((SECONDS + $1)) what=$2
  shift 2
  while ! "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { say "gave up waiting for $what; logs are in $CLUSTER_STATE/log"; return 1; }
    sleep 0.2
  done
}
