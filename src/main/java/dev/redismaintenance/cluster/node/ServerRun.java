package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;

/** One process of a server, under one node ID. A restart changes the run ID, and {@code CLUSTER RESET HARD} only the node ID. */
public record ServerRun(NodeId node, String runId) {
    public static ServerRun of(NodeReport report) {
        return new ServerRun(report.id(), report.runId());
    }
}
