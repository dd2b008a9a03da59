# shellcheck shell=bash
# Compares all objects of the API server with those in the file objects.before.

# Prints one line for each object, with the parts that an installation or a maintenance could change. Events expire by themselves.
objects() {
  local kinds
  kinds=$(kubectl api-resources --verbs=list -o name | grep -vE '^(events|componentstatuses)(\.|$)' | paste -sd,)
  kubectl get "$kinds" --all-namespaces -o json 2> >(grep -v '^Warning: .* deprecated' >&2) | jq -r '.items[] |
    "\(.kind) \(.metadata.namespace // "")/\(.metadata.name) " + ([
      (.metadata | .labels, .finalizers, (.annotations // {} | del(.["endpoints.kubernetes.io/last-change-trigger-time"]))),
      .rules, .spec.unschedulable, .spec.taints, [.status.conditions[]?.type | select(test("redis"))]] | tojson)' | sort
}

objects_added_are() { # KIND_AND_NAME : also requires that no other object has changed or is gone
  objects >objects.after || return
  diff objects.before objects.after
  [ "$(comm -3 objects.before objects.after | cut -d' ' -f1,2)" = $'\t'"$1" ]
}
