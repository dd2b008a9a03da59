package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;

/**
 * Records the role in which the operator has seen one Redis process. With this record, the operator can later tell a
 * person's change of the cluster from the effect of a restart. A restart changes the run ID, while
 * {@code CLUSTER RESET HARD} changes only the node ID.
 */
public record ObservedServerProcess(NodeId node, String runId, Standing standing) {
    /** The server's role in its cluster at the time when the operator saw the process. */
    public enum Standing {
        PRIMARY,
        REPLICA,
        /** Somebody had made the server a replica of another shard. */
        MOVED,
        /** Somebody had removed the server from the cluster, for example with {@code redis-cli --cluster del-node}. */
        REMOVED
    }

    public boolean isInPlace() {
        return standing == Standing.PRIMARY || standing == Standing.REPLICA;
    }
}
