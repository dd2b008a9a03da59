package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;

/**
 * Records that the operator has seen one process of a server, and which place that server had in its cluster. A restart
 * changes the run ID. {@code CLUSTER RESET HARD} changes only the node ID.
 */
public record ObservedServerProcess(NodeId node, String runId, Standing standing) {
    /** The place that the server had in its cluster. */
    public enum Standing {
        PRIMARY,
        REPLICA,
        /** Somebody had made the server a replica of another shard. */
        MOVED,
        /** The server knew no other node, and the other nodes had forgotten the server. */
        REMOVED
    }

    public boolean isInPlace() {
        return standing == Standing.PRIMARY || standing == Standing.REPLICA;
    }
}
