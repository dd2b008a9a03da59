# shellcheck shell=bash
# Runs the sample cluster and the client of the end-to-end tests in the namespace cache, and compares the servers with their first state.
sources=$(dirname "${BASH_SOURCE[0]}")/../..

# The volumes are local, so that every pod returns to its worker and the servers can be restored exactly.
start_servers() {
  kubectl create namespace cache
  sed 's/accessModes:/storageClassName: local, &/' "$sources/k8s/samples/servers/valkey-cluster.yaml" | kubectl create -n cache -f -
  kubectl create configmap traffic -n cache --from-file=traffic
  kubectl wait -n cache job/cache-forms --for=condition=Complete --timeout=5m
  kubectl delete -n cache job/cache-forms --cascade=foreground
  await "three replicas are in sync" in_sync
  servers >servers.before
}

in_sync() { [ "$(servers | grep -c master_link_status:up)" = 3 ]; }

# Prints each server's id, role, primary, slots and settings. The setting replicaof is left out, because its address changes with the pod.
servers() {
  local pod
  for pod in $(kubectl get pods -n cache -l app=cache --field-selector=status.phase=Running -o name); do
    kubectl exec -n cache "$pod" -- sh -c '
      valkey-cli cluster nodes | grep myself | cut -d" " -f1,3,4,9-
      valkey-cli info replication | grep master_link_status
      valkey-cli config get "*" | paste - - | grep -vE "^(replicaof|slaveof)\s" | sort' | sed "s|^|${pod#pod/} |"
  done
}

first_primary() { awk '/myself,master/ { print $1; exit }' servers.before; }

# A check that nothing was lost proves little unless the maintenance has moved something.
servers_changed() {
  servers >servers.now
  [ "$(awk '/myself,master/ && NF > 4' servers.now | grep -cvxFf servers.before)" -gt 0 ] || die "no server has taken over any slot"
}

servers_restored() { await "roles, slots and settings are as before" same_servers; }
same_servers() { servers | diff servers.before -; }

start_traffic() {
  # shellcheck disable=SC2016 # The template has these placeholders.
  sed -e 's|${NAME}|cache|g; s|${JAVA}|/opt/java/bin/java|; s|${SEEDS}|cache-0.cache:6379,cache-1.cache:6379,cache-2.cache:6379|' \
    -e 's|${OPERATIONS}|200|; s|${MEGABYTES}|5|; s|${ELSEWHERE}|{ key: metadata.name, operator: In, values: [control-plane] }|' \
    -e "s|\${OPERATOR_IMAGE}|$(sed -n 's/^ *image: //p' dist/install.yaml)|" -e 's|${CLIENT_[A-Z]*}||' \
    "$sources/src/test/resources/e2e/traffic.yaml" | kubectl create -n cache -f -
  await "the client writes" client_says '^acknowledged'
}

client_says() { kubectl logs -n cache cache-traffic --tail=20 | tee traffic.log | grep "$1" >/dev/null || ! cat traffic.log; }

stop_traffic() {
  kubectl exec -n cache cache-traffic -- /opt/java/bin/java -cp '/traffic/*:/app/lib/main/*' dev.redismaintenance.tools.e2e.LiveTraffic stop
  await "the client has read every key back" client_says '^report '
  grep -E '^(error|report) ' traffic.log
  grep -q '^report .* lost=0 stale=0 ' traffic.log || die "the client has lost a write or has had a stale read"
  kubectl delete pod -n cache cache-traffic
}
