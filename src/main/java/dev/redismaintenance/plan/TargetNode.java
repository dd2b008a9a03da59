package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/**
 * Whom a decision is about.
 *
 * @param pod     the pod that the request names, where it exists
 * @param node    the cluster node behind it: what its server says, else what the snapshot recorded
 * @param trouble why the server in that pod could not be asked, when it could not
 */
public record TargetNode(Optional<PodFacts> pod, Optional<NodeId> node, Optional<Trouble> trouble) {
    public static final TargetNode NOBODY = new TargetNode(Optional.empty(), Optional.empty(), Optional.empty());

    /** The same in another pod, or with more known of it. */
    public TargetNode in(Optional<PodFacts> other) {
        return new TargetNode(other, node, trouble);
    }
}
