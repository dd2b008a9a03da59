# shellcheck shell=bash
# Lets the commands of docs/quickstart.md use the cluster of cluster.sh in place of kind. The story "quickstart" sources it, in bash or zsh.
: "${CLUSTER_STATE:?this file needs a temporary cluster}" "${E2E_HOST_NETWORK:?this file needs hack/e2e.sh}"

kind() {
  case "$1 $2" in
    "create cluster")
      cp "$CLUSTER_STATE/admin.kubeconfig" "$KUBECONFIG"
      # The default volumes of kind belong to one worker.
      kubectl annotate storageclass shared storageclass.kubernetes.io/is-default-class- >/dev/null
      kubectl annotate storageclass local storageclass.kubernetes.io/is-default-class=true >/dev/null
      ;;
    "load image-archive") hack/cluster/cluster.sh load "$3" ;;
    # cluster.sh removes the cluster when the story has ended.
    "delete cluster") ;;
    *)
      echo "kind $*: hack/cluster/kind.sh has no equivalent" >&2
      return 1
      ;;
  esac
}

# make runs in the host's network, because the build downloads files and the cluster's network has no route outside.
# The settings of the make that has started this test are removed, so that the build runs as it does for a reader.
make() { nsenter "--net=$E2E_HOST_NETWORK" env -u MAKEFLAGS -u MAKELEVEL make "$@"; }
