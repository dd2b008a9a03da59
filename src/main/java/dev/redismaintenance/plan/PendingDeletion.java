package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;

/**
 * A deletion, a resize or a scale-down, which waits only for a failover.
 *
 * @param removed the nodes whose pods a scale-down removes
 */
public record PendingDeletion(Phase phase, Set<NodeId> removed) {

    /** The progress of the deletion, resize or scale-down. */
    public enum Phase {
        /** The server process that the request would stop still runs. */
        WAITING,
        /** The request has timed out and the server still runs. Somebody else has probably refused the request. */
        EXPIRED,
        /** The server has stopped, or its pod is terminating. */
        STOPPED
    }

    public PendingDeletion {
        removed = Set.copyOf(removed);
    }
}
