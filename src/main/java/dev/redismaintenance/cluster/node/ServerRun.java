package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;

/**
 * One process of a server, under one node ID. A restart changes the run ID, and {@code CLUSTER RESET HARD} only the node ID.
 *
 * @param role the one that it had when it was seen
 */
public record ServerRun(NodeId node, String runId, Role role) {
    public static ServerRun of(NodeReport report) {
        return new ServerRun(report.id(), report.runId(), report.own().role());
    }
}
