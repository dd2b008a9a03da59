package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;

/**
 * Describes a request to delete or resize a pod, or to remove it in a scale-down. The webhook delays such a request
 * only briefly, so that a replica can take over first.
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
