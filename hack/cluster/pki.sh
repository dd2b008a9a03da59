#!/usr/bin/env bash
# Creates the control plane's certificates and kubeconfigs, once for each cluster; pki.sh NODE adds those of a Node.
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
umask 077
cd "$pki"

key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1.key"; }
certificate() { # NAME SUBJECT [SUBJECT-ALT-NAMES]
  [ ! -f "$1.crt" ] || return 0
  key "$1"
  { echo "extendedKeyUsage=clientAuth,serverAuth"; [ $# -lt 3 ] || echo "subjectAltName=$3"; } >"$1.ext"
  openssl req -new -key "$1.key" -subj "$2" -out "$1.csr"
  openssl x509 -req -in "$1.csr" -CA ca.crt -CAkey ca.key -CAcreateserial -days 365 -extfile "$1.ext" -out "$1.crt" 2>openssl.log ||
    die "$(cat openssl.log)"
}
kubeconfig() { # FILE CERTIFICATE
  cat >"$1" <<K
apiVersion: v1
kind: Config
current-context: $CLUSTER_NAME
clusters: [{name: $CLUSTER_NAME, cluster: {server: "https://$control_plane:6443", certificate-authority-data: $(base64 -w0 ca.crt)}}]
contexts: [{name: $CLUSTER_NAME, context: {cluster: $CLUSTER_NAME, user: $2}}]
users: [{name: $2, user: {client-certificate-data: $(base64 -w0 "$2.crt"), client-key-data: $(base64 -w0 "$2.key")}}]
K
}

if [ $# -gt 0 ]; then
  certificate "$1" "/O=system:nodes/CN=system:node:$1" "DNS:$1,IP:$(node_address "$(node_number "$1")")"
  kubeconfig "$CLUSTER_STATE/conf/$1.kubeconfig" "$1"
  exit
fi
key ca
openssl req -x509 -new -key ca.key -subj "/CN=$CLUSTER_NAME" -days 365 -out ca.crt -addext keyUsage=critical,keyCertSign,digitalSignature
certificate apiserver /CN=kube-apiserver \
  "DNS:kubernetes.default,DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.cluster.local,IP:$control_plane,IP:$kubernetes_service"
certificate kubelet-client /O=system:masters/CN=kube-apiserver-kubelet-client
certificate admin /O=system:masters/CN=admin
kubeconfig "$KUBECONFIG" admin
for user in kube-controller-manager kube-scheduler kube-proxy coredns; do
  certificate $user "/CN=system:$user"
  kubeconfig "$CLUSTER_STATE/conf/$user.kubeconfig" $user
done
openssl genrsa -out sa.key 2048 2>openssl.log || die "$(cat openssl.log)"
openssl rsa -in sa.key -pubout -out sa.pub 2>openssl.log || die "$(cat openssl.log)"
