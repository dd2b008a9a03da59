#!/usr/bin/env bash
# The first process of a Node; node.sh starts it in the Node's namespaces.
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
set +e
name=$1
n=$(node_number "$name")
address=$(node_address "$n")
disk=$CLUSTER_STATE/node/$name
group=$network-$name

hostname "$name"
# Mounts the /sys of this network namespace, with the host's cgroups.
mkdir -p "$disk/cgroup"
mount --rbind /sys/fs/cgroup "$disk/cgroup"
mount -t sysfs sysfs /sys
mount --rbind "$disk/cgroup" /sys/fs/cgroup
umount -l "$disk/cgroup"
# Gives the Node its own directories, and an empty /run as after a boot.
mount --bind "$disk/kubelet" /var/lib/kubelet
mount --bind "$disk/cni-cache" /var/lib/cni
mount --bind "$disk/log" /var/log
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lock

# A Node has an identity of its own, and kubelet must not change settings of this machine's kernel.
faked() { # FILE TEXT
  local copy=$disk/faked/${1##*/}
  mkdir -p "$disk/faked"
  printf '%s\n' "$2" >"$copy"
  mount --bind "$copy" "$1"
}
faked /proc/sys/kernel/random/boot_id "$(cat /proc/sys/kernel/random/uuid)"
faked /proc/sys/vm/overcommit_memory 1
faked /proc/sys/vm/panic_on_oom 0
faked /proc/sys/kernel/panic 10
faked /proc/sys/kernel/panic_on_oops 1
faked /proc/sys/kernel/keys/root_maxkeys 1000000
faked /proc/sys/kernel/keys/root_maxbytes 25000000
[ -s "$disk/machine-id" ] || tr -d - </proc/sys/kernel/random/uuid >"$disk/machine-id"
if [ -e /etc/machine-id ]; then mount --bind "$disk/machine-id" /etc/machine-id; fi
mount --make-rshared /
echo 1 >/proc/sys/net/ipv4/ip_forward
# Lets a Service address reach pods of the same Node. Skipped if the kernel lacks the setting.
if [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ]; then echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables; fi

if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  sed 's/\([a-z_]*\)/+\1/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
  mkdir -p "/sys/fs/cgroup/$group/system"
  echo $$ >"/sys/fs/cgroup/$group/system/cgroup.procs"
else
  for hierarchy in /sys/fs/cgroup/*/"$group"; do
    mkdir -p "$hierarchy/system"
    for file in cpuset.cpus cpuset.mems; do
      case $hierarchy in */cpuset/*) cat "$hierarchy/$file" >"$hierarchy/system/$file" ;; esac
    done
    echo $$ >"$hierarchy/system/cgroup.procs"
  done
fi

cat >"$disk/cni/10-pods.conflist" <<C
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isGateway": true, "hairpinMode": true,
   "ipam": {"type": "host-local", "dataDir": "$disk/cni-ipam", "ranges": [[{"subnet": "$(node_pods "$n")"}]],
     "routes": [{"dst": "0.0.0.0/0"}]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
C
# Version 2 of this file suits both containerd 1.7 and containerd 2.
cat >"$disk/containerd.toml" <<C
version = 2
root = "$disk/containerd"
disabled_plugins = [
  "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.devmapper",
  "io.containerd.snapshotter.v1.aufs", "io.containerd.nri.v1.nri"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
enable_unprivileged_ports = true
# Lets containerd run without CAP_SYS_RESOURCE.
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
BinaryName = "$CLUSTER_BIN/runc"
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "$CLUSTER_BIN/cni"
conf_dir = "$disk/cni"
C
echo "nameserver $control_plane" >"$disk/resolv.conf"
# The control plane's Node has the usual taint, so that only what tolerates it runs there.
taints='[]'
[ "$n" != 0 ] || taints='[{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]'
cat >"$disk/kubelet.yaml" <<C
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $address
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: $pki/ca.crt}}
authorization: {mode: Webhook}
tlsCertFile: $pki/$name.crt
tlsPrivateKeyFile: $pki/$name.key
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
cgroupRoot: /$group
failCgroupV1: false
failSwapOn: false
clusterDNS: [$control_plane]
clusterDomain: cluster.local
resolvConf: $disk/resolv.conf
volumePluginDir: /var/lib/kubelet/plugins-exec
registerWithTaints: $taints
nodeStatusUpdateFrequency: 5s
evictionHard: {memory.available: 100Mi, nodefs.available: 2%, imagefs.available: 2%}
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
C
cat >"$disk/kube-proxy.yaml" <<C
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
bindAddress: $address
hostnameOverride: $name
clusterCIDR: $pods
clientConnection: {kubeconfig: $CLUSTER_STATE/conf/kube-proxy.kubeconfig}
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
C

keep() { # COMMAND...
  while :; do
    "$@" >>"$CLUSTER_STATE/log/$name-$1.log" 2>&1 </dev/null
    echo "$1 ended with $?, and is started again"
    sleep 1
  done
}
import() { # TAR : imports the image unless this version of the file was imported before
  local mark
  mark=$disk/imported.$(basename "$1").$(stat -c %Y "$1")
  [ -e "$mark" ] || { ctr -n k8s.io images import --local "$1" >/dev/null && touch "$mark"; }
}

keep containerd --config "$disk/containerd.toml" &
until_ok 60 "containerd of $name" ctr version
read -rd '' -a tars <"$CLUSTER_STATE/conf/images"
for tar in "${tars[@]}"; do import "$tar"; done
keep kubelet --config "$disk/kubelet.yaml" --kubeconfig "$CLUSTER_STATE/conf/$name.kubeconfig" --hostname-override "$name" \
  --node-ip "$address" --node-labels "topology.kubernetes.io/zone=zone-$n" &
keep kube-proxy --config "$disk/kube-proxy.yaml" &
while :; do
  wait
  sleep 1
done
