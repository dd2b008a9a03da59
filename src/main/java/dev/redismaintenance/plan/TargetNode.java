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
 * @param machine the worker that the parent NodeMaintenance names, if this maintenance is part of a worker's
 *     maintenance
 * @param recordedByOthers whether the pod is in service, but an earlier NodeMaintenance has left its record of roles
 *     and slots. The present NodeMaintenance must still pass all checks for a new maintenance
 * @param movesFirst whether the pod is a replica on a drained worker that can take over only after it has moved away
 *     from the worker of its primary
 */
public record TargetNode(
        Optional<PodFacts> pod,
        Optional<NodeId> node,
        Optional<Trouble> trouble,
        Optional<String> machine,
        PodWorkerPresence presence,
        boolean recordedByOthers,
        StoppedPods stopped,
        boolean movesFirst) {
    public static final TargetNode NOBODY =
            new TargetNode(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public TargetNode(
            Optional<PodFacts> pod, Optional<NodeId> node, Optional<Trouble> trouble, Optional<String> machine) {
        this(pod, node, trouble, machine, PodWorkerPresence.HERE, false, StoppedPods.NONE, false);
    }

    /** Returns a copy with another pod, or with newer facts about the same pod. */
    public TargetNode in(Optional<PodFacts> other) {
        return new TargetNode(other, node, trouble, machine, presence, recordedByOthers, stopped, movesFirst);
    }

    public TargetNode with(Trouble cause) {
        return new TargetNode(pod, node, Optional.of(cause), machine, presence, recordedByOthers, stopped, movesFirst);
    }
}
