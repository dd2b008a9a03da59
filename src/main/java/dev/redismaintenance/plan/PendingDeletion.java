package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;

/**
 * A deletion, a resize or a scale-down, which waits only for a failover.
 *
 * @param removed the nodes whose pods a scale-down removes
 */
public record PendingDeletion(Phase phase, Set<NodeId> removed) {

    /** How far the request is. */
    public enum Phase {
        /** The server that it means still runs. */
        WAITING,
        /** That server has outlasted the request, which somebody else has probably refused. */
        EXPIRED,
        /** That server has stopped, or its pod is terminating. */
        STOPPED
    }

    public PendingDeletion {
        removed = Set.copyOf(removed);
    }
}
