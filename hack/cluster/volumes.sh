#!/usr/bin/env bash
# Provides volumes of the classes "shared" (any Node can mount them) and "local" (tied to the Node that the scheduler chose).
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"

watched() { # KIND... : prints each object as a line of JSON, now and on every change
  while :; do
    kubectl get "$@" --watch -o json | jq --unbuffered -c . || true
    sleep 1
  done
}

volume() { # NAME PATH KEY VALUE : prints a PersistentVolume for the claim on stdin
  jq --arg name "$1" --arg path "$2" --arg key "$3" --arg value "$4" '{
    apiVersion: "v1", kind: "PersistentVolume",
    metadata: {name: $name, annotations: {
      "pv.kubernetes.io/provisioned-by": .metadata.annotations["volume.kubernetes.io/storage-provisioner"]}},
    spec: {
      storageClassName: .spec.storageClassName, persistentVolumeReclaimPolicy: "Delete", volumeMode: "Filesystem",
      capacity: {storage: .spec.resources.requests.storage}, accessModes: .spec.accessModes, local: {path: $path},
      claimRef: {
        apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: .metadata.namespace, name: .metadata.name, uid: .metadata.uid},
      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: $key, operator: "In", values: [$value]}]}]}}}}'
}

# Deletes a volume and its directory when its claim is gone.
watched persistentvolumes | while read -r pv; do
  read -r name by phase path < <(jq -r '[.metadata.name, .metadata.annotations["pv.kubernetes.io/provisioned-by"] // "nobody",
    .status.phase, .spec.local.path] | join(" ")' <<<"$pv")
  if [[ "$by $phase" == redis-maintenance/*" Released" && $path == "$CLUSTER_STATE"/volumes/?* ]]; then
    kubectl delete persistentvolume "$name" --wait=false --ignore-not-found && rm -rf "$path"
  fi
done &

watched persistentvolumeclaims --all-namespaces | while read -r claim; do
  # The controller manager writes the provisioner's name into a claim when its volume should be created.
  # For the class local, it does so only after the scheduler has chosen a Node.
  read -r by phase name node < <(jq -r '.metadata.annotations as $a | [$a["volume.kubernetes.io/storage-provisioner"] // "nobody",
    .status.phase, "pvc-" + .metadata.uid, $a["volume.kubernetes.io/selected-node"] // ""] | join(" ")' <<<"$claim")
  [ "$phase" = Pending ] || continue
  path=$CLUSTER_STATE/volumes/$name
  case $by in
    redis-maintenance/shared) where=(kubernetes.io/os linux) ;;
    redis-maintenance/local) [ -n "$node" ] || continue; where=(kubernetes.io/hostname "$node") ;;
    *) continue ;;
  esac
  # The watch reports a claim several times. An existing directory stays as it is, as kubelet may have changed its mode.
  [ -d "$path" ] || install -d -m 755 "$path"
  volume "$name" "$path" "${where[@]}" <<<"$claim" | kubectl create -f - 2>&1 | grep -v AlreadyExists || true
done
