# shellcheck shell=bash
# Takes node 2 into maintenance and back, with the plugin from its archive and with the REST API.

shards_of_node_2() { typed kubectl rladmin status | tee status.log >&2 && awk '$1 == "node:2" { print $6 }' status.log; }

try_plugin() {
  local PATH=$PWD/bin:$PATH
  local -x RLADMIN_NAMESPACE=cache
  mkdir -p bin
  typed tar -xzf dist/kubectl-rladmin-*.tar.gz -C bin kubectl-rladmin
  [ "$(shards_of_node_2)" = 1/1 ] || die "node 2 does not begin with 1/1 shards"
  typed kubectl rladmin node 2 maintenance_mode on --timeout 300
  [ "$(shards_of_node_2)" = 0/0 ] || die "node 2 does not have 0/0 shards in maintenance"
  typed kubectl rladmin node 2 maintenance_mode off --timeout 300
  [ "$(shards_of_node_2)" = 1/1 ] || die "node 2 does not end with 1/1 shards"
  servers_restored
  try_roles
}

milliseconds() { # COMMAND... : the median of 11 runs
  local began
  for _ in {1..11}; do
    began=$(date +%s%N)
    "$@" >/dev/null
    echo $((($(date +%s%N) - began) / 1000000))
  done | sort -n | sed -n 6p
}

try_roles() {
  local without refusal
  kubectl create rolebinding -n cache viewer --clusterrole=view --user=viewer
  kubectl create rolebinding -n cache editor --clusterrole=edit --user=editor
  without=$(milliseconds kubectl rladmin --as editor status)
  kubectl create --as editor -f - <<END
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata: { name: cache-report, namespace: cache }
spec: { podName: cache-0, mode: "Off", reportCluster: true }
END
  [ "$(typed kubectl rladmin --as viewer status shards | grep -c ' master ')" = 3 ] || die "the role view does not see three primaries"
  say "status takes $(milliseconds kubectl rladmin --as viewer status) ms with a report and $without ms without;" \
    "kubectl get pods takes $(milliseconds kubectl get pods -n cache --as viewer) ms"
  typed kubectl rladmin --as editor status machines | grep 'best next' || die "an editor is told of no worker that can be serviced"
  if refusal=$(kubectl rladmin --as editor machine worker-1 maintenance_mode on 2>&1); then die "an editor had a worker cordoned"; fi
  [[ $refusal == *'verb patch on that Node'* && $refusal != *'role edit'* ]] || die "the refusal has the wrong advice: $refusal"
  kubectl delete -n cache rnm/cache-report rolebinding/viewer rolebinding/editor
}

# The pod logs in with its own token, and verifies the chart's certificate for the name of the Service.
call() { # PATH CURL_OPTION...
  # shellcheck disable=SC2016 # The shell in the pod reads the token.
  kubectl exec -n runbook runbook -- sh -c 'echo "$CERTIFICATE" | base64 -d >/tmp/tls.crt
    curl -sS --max-time 30 --fail-with-body --cacert /tmp/tls.crt \
      -u "any:$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)" "$@"' \
    curl "https://cache-api.redis-maintenance.svc:9443$1" "${@:2}"
}

completed() { call "/v1/nodes/2/actions/$1" | jq -e '., .status == "completed"'; }

try_rest_api() {
  local action certificate
  certificate=$(kubectl get secrets -n redis-maintenance -o json | jq -er '.items[] | select(.type == "kubernetes.io/tls").data["tls.crt"]')
  kubectl create namespace runbook
  kubectl create serviceaccount -n runbook runbook
  kubectl create rolebinding -n cache runbook --clusterrole=edit --serviceaccount=runbook:runbook
  kubectl run -n runbook runbook --image=localhost/curl:1 --env "CERTIFICATE=$certificate" \
    --overrides='{"spec": {"serviceAccountName": "runbook", "terminationGracePeriodSeconds": 1}}'
  kubectl wait -n runbook pod/runbook --for=condition=Ready --timeout=2m
  for action in maintenance_on maintenance_off; do
    typed call "/v1/nodes/2/actions/$action" -d '{}' | jq -e '., .status == "queued"'
    await "$action is completed" completed "$action"
    typed call /v1/nodes/2 | jq -c .
  done
  servers_restored
  kubectl delete -n cache rolebinding/runbook
  kubectl delete namespace/runbook
}
