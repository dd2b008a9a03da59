#!/usr/bin/env bash
# Runs the named parts of make dist-check with the commands of the docs. run.sh starts it in the cluster, beside the folder dist.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/../common.sh"
. "$here/steps.sh"
. "$here/servers.sh"
. "$here/objects.sh"
. "$here/interfaces.sh"
operator=redis-maintenance-operator
version=$(sed -n 's/^  version: v//p' dist/rladmin.yaml)
chart=dist/$operator-$version.tgz
release=("$operator" --namespace redis-maintenance)

operator_runs() { # TAG
  typed kubectl rollout status -n redis-maintenance deployment/$operator --timeout=5m
  await "only pods of the image $1" runs_only "localhost/$operator:$1"
}
runs_only() { [ "$(kubectl get pods -n redis-maintenance -o jsonpath='{.items[*].spec.containers[0].image}')" = "$1 $1" ]; }

begin_maintenance() { # SPEC
  typed kubectl apply -f - <<END
apiVersion: redis-maintenance.dev/v1alpha1
kind: NodeMaintenance
metadata: { name: reboot, namespace: cache }
spec: { $1, reason: kernel patch }
END
  typed kubectl wait -n cache rnm/reboot --for=condition=Ready --timeout=5m
  servers_changed
}

end_maintenance() {
  typed kubectl delete -n cache rnm reboot --timeout=5m
  servers_restored
}

# The operator pods of earlier versions have an emptyDir.
drain() { typed kubectl drain "$1" --ignore-daemonsets --delete-emptydir-data --timeout=5m; }

protect() { typed kubectl annotate statefulset cache -n cache redis-maintenance.dev/automatic=true --overwrite; }

begin_automatic() { # WORKER
  protect
  drain "$1"
  typed kubectl wait -n cache rnm --all --for=condition=Ready --timeout=5m
  servers_changed
}

end_automatic() { # WORKER
  typed kubectl uncordon "$1"
  typed kubectl wait -n cache rnm --all --for=delete --timeout=5m
  servers_restored
}

maintain_workers() {
  start_traffic
  begin_maintenance "nodeName: worker-2"
  drain worker-2
  end_maintenance
  begin_automatic worker-3
  end_automatic worker-3
  stop_traffic
}

save_log() { kubectl logs -n redis-maintenance -l app.kubernetes.io/name=$operator --prefix --tail=-1 >operator.log; }

uninstall() { # manifest|chart
  save_log
  awk '/ (WARN|ERROR) /' operator.log
  typed kubectl annotate statefulset cache -n cache redis-maintenance.dev/automatic-
  typed kubectl delete nodemaintenances.redis-maintenance.dev --all --all-namespaces --timeout=5m
  if [ "$1" = manifest ]; then
    typed kubectl delete -f dist/install.yaml --timeout=5m
  else
    typed helm uninstall "${release[@]}"
    typed kubectl delete crd/nodemaintenances.redis-maintenance.dev namespace/redis-maintenance --timeout=5m
  fi
  await "nothing but the Lease is left" objects_added_are "Lease cache/redis-maintenance"
  typed kubectl delete lease redis-maintenance -n cache
}

manifest() {
  typed kubectl apply -f dist/install.yaml
  operator_runs "$version"
  # An upgrade applies the file again, which must keep the certificate that the operator has given its webhook.
  typed kubectl apply -f dist/install.yaml
  maintain_workers
  try_plugin
  uninstall manifest
}

chart() {
  typed helm install "${release[@]}" "$chart" --create-namespace \
    --set-json 'restApi.clusters=[{"name": "cache-api", "namespace": "cache", "statefulSet": "cache"}]'
  operator_runs "$version"
  maintain_workers
  try_rest_api
  uninstall chart
}

install_earlier() { # COMMIT VALUES
  typed helm install "${release[@]}" "$1/helm/$operator" --create-namespace --set "image.repository=localhost/$operator,image.tag=$1,$2"
  operator_runs "$1"
}

upgrade() { upgrade_with helm upgrade "${release[@]}" "$chart" --reset-then-reuse-values --set "image.tag=$version"; }

upgrade_with() { # COMMAND...
  typed "$@"
  operator_runs "$version"
  typed kubectl wait -n cache rnm --all --for=condition=Ready --timeout=5m
  servers_changed
}

verdict() { await "the cluster is $1" kubectl wait -n cache protectedcluster/cache --for="condition=$1" --timeout=5s; }

# The earlier version begins the maintenance of a drain. The new version ends that maintenance, and then holds a drain itself.
upgrade_during_drain() { # EARLIER_VERSION COMMAND...
  operator_runs "$1"
  shift
  start_traffic
  protect
  verdict Protected
  begin_automatic worker-2
  upgrade_with "$@"
  typed kubectl get validatingwebhookconfiguration $operator-webhook-held
  end_automatic worker-2
  # Version 0.1.0 never writes the condition Resilient, so this wait keeps its old condition Protected from passing the next check.
  verdict Resilient
  verdict Protected
  begin_automatic worker-3
  end_automatic worker-3
  stop_traffic
}

manifest_from() { # COMMIT VERSION
  typed kubectl apply -f "dist-$1/install.yaml"
  upgrade_during_drain "$2" kubectl apply -f dist/install.yaml
  uninstall manifest
}

chart_from() { # COMMIT VERSION
  typed helm install "${release[@]}" "dist-$1/$operator-$2.tgz" --create-namespace \
    --set automatic.enabled=true,automatic.webhook.enabled=true
  upgrade_during_drain "$2" helm upgrade "${release[@]}" "$chart" --reset-then-reuse-values
  uninstall chart
}

manifest-from-ba9cb2e7() { manifest_from ba9cb2e7 0.2.0; }
chart-from-ba9cb2e7() { chart_from ba9cb2e7 0.2.0; }
manifest-from-76956e47() { manifest_from 76956e47 0.1.0; }
chart-from-76956e47() { chart_from 76956e47 0.1.0; }

# Upgrades from this commit twice: while a worker is drained, and while a primary has given its slots away.
upgrade-6dd4899() {
  install_earlier 6dd4899 nodeName.allowed=true
  start_traffic
  begin_maintenance "nodeName: worker-2"
  drain worker-2
  upgrade
  end_maintenance
  stop_traffic
  uninstall chart
  install_earlier 6dd4899 nodeName.allowed=true
  start_traffic
  begin_maintenance "podName: $(first_primary), demoteNode: false"
  upgrade
  end_maintenance
  stop_traffic
  uninstall chart
}

# The operator of this commit has no webhook, so a closed budget holds the drain of its automatic maintenance.
upgrade-498532b() {
  kubectl get -n cache poddisruptionbudget cache -o json | jq 'del(.status, .metadata.resourceVersion, .metadata.uid)' >own-budget.json
  typed kubectl delete -f own-budget.json
  install_earlier 498532b "automatic.enabled=true$(printf ',drainBudgets[0].%s' name=closed namespace=cache matchLabels.app=cache)"
  start_traffic
  begin_automatic worker-2
  upgrade
  end_automatic worker-2
  typed kubectl create -f own-budget.json
  stop_traffic
  uninstall chart
}

explain() {
  kubectl get pods --all-namespaces -o wide
  save_log
  awk '/Z (INFO|WARN|ERROR) /' operator.log | sort -k2 | tail -40
  kubectl describe -n cache rnm
}

trap '[ $? = 0 ] || explain >&2' EXIT
start_servers
objects >objects.before
for part in "$@"; do
  began=$SECONDS
  "$part"
  say "dist-check: $part passed after $((SECONDS - began)) s"
done
echo "dist-check: $# passed, 0 failed"
