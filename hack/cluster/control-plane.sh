#!/usr/bin/env bash
# Starts etcd, API server, controller manager, scheduler, cluster DNS and the provisioner of volumes; cluster.sh calls it.
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
in_network "$0" "$@"

ip link set lo up
ip link add nodes type bridge
ip address add "$control_plane/24" dev nodes
ip link set nodes up
"$here/pki.sh"

etcd=http://127.0.0.1:2379
launch etcd etcd --data-dir "$CLUSTER_STATE/etcd" --unsafe-no-fsync --listen-client-urls $etcd --advertise-client-urls $etcd \
  --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \
  --initial-cluster default=http://127.0.0.1:2380 --log-level warn
# Webhooks and aggregated APIs are reached by the addresses of their pods: there is no kube-proxy in this network.
launch kube-apiserver kube-apiserver --etcd-servers $etcd --bind-address $control_plane --advertise-address $control_plane \
  --service-cluster-ip-range $services --authorization-mode Node,RBAC --enable-admission-plugins NodeRestriction \
  --enable-aggregator-routing --allow-privileged --tls-cert-file "$pki/apiserver.crt" --tls-private-key-file "$pki/apiserver.key" \
  --client-ca-file "$pki/ca.crt" --kubelet-preferred-address-types InternalIP --kubelet-certificate-authority "$pki/ca.crt" \
  --kubelet-client-certificate "$pki/kubelet-client.crt" --kubelet-client-key "$pki/kubelet-client.key" \
  --service-account-issuer https://kubernetes.default.svc.cluster.local \
  --service-account-key-file "$pki/sa.pub" --service-account-signing-key-file "$pki/sa.key"
until_ok 90 "the API server" kubectl get --raw /readyz
launch kube-controller-manager kube-controller-manager --kubeconfig "$CLUSTER_STATE/conf/kube-controller-manager.kubeconfig" \
  --secure-port 0 --leader-elect=false --use-service-account-credentials --root-ca-file "$pki/ca.crt" \
  --service-account-private-key-file "$pki/sa.key" --cluster-signing-cert-file "$pki/ca.crt" --cluster-signing-key-file "$pki/ca.key"
launch kube-scheduler kube-scheduler --kubeconfig "$CLUSTER_STATE/conf/kube-scheduler.kubeconfig" --secure-port 0 --leader-elect=false
kubectl apply -f "$here/base.yaml" >/dev/null
launch volumes bash "$here/volumes.sh"

# The DNS server answers only for cluster.local.
cat >"$CLUSTER_STATE/conf/Corefile" <<C
.:53 {
  bind $control_plane
  errors
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $CLUSTER_STATE/conf/coredns.kubeconfig
    ttl 5
  }
  cache 5
}
C
launch coredns coredns -conf "$CLUSTER_STATE/conf/Corefile"
until_ok 60 "the default service account" kubectl --namespace default get serviceaccount default
