package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;

/** One process of a server, as it was seen. A restart changes the run ID, and {@code CLUSTER RESET HARD} only the node ID. */
public record ServerRun(NodeId node, String runId, Standing standing) {
    /** What the server was in its cluster. */
    public enum Standing {
        PRIMARY,
        REPLICA,
        /** Somebody had made it a replica of another shard. */
        MOVED,
        /** It knew no other node, and the others had forgotten it. */
        REMOVED
    }

    public boolean isInPlace() {
        return standing == Standing.PRIMARY || standing == Standing.REPLICA;
    }
}
