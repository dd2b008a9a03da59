package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/**
 * The pod and the cluster node that a decision is about.
 *
 * @param pod the pod that the request names, if it exists
 * @param node the node ID that the pod's server reports, or else the one in the snapshot
 * @param trouble why the pod's server could not be queried
 * @param machine the Kubernetes Node that the owner of the maintenance names, if it has an owner
 * @param recordedByOthers the pod serves, but has the snapshot of an earlier request. This request has to pass the checks of a start
 * @param movesFirst the pod is a drained replica that can take over only after it has left the worker of its primary
 */
public record TargetNode(
        Optional<PodFacts> pod,
        Optional<NodeId> node,
        Optional<Trouble> trouble,
        Optional<String> machine,
        Presence presence,
        boolean recordedByOthers,
        StoppedPods stopped,
        boolean movesFirst) {
    public static final TargetNode NOBODY =
            new TargetNode(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public TargetNode(
            Optional<PodFacts> pod, Optional<NodeId> node, Optional<Trouble> trouble, Optional<String> machine) {
        this(pod, node, trouble, machine, Presence.HERE, false, StoppedPods.NONE, false);
    }

    /** Returns a copy with another pod, or with newer facts about the same pod. */
    public TargetNode in(Optional<PodFacts> other) {
        return new TargetNode(other, node, trouble, machine, presence, recordedByOthers, stopped, movesFirst);
    }

    public TargetNode with(Trouble cause) {
        return new TargetNode(pod, node, Optional.of(cause), machine, presence, recordedByOthers, stopped, movesFirst);
    }
}
