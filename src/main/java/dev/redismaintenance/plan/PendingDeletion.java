package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.StopRequest;
import java.util.List;
import java.util.Set;

/**
 * Describes a request to delete a pod, to restart its server in place, or to remove it in a scale-down. The operator
 * may fail over for such a request, but copies no data.
 *
 * @param overdue whether the request comes from the scheduler or a taint, and has waited as long as its client repeats
 *     it
 * @param removed the nodes whose pods a scale-down removes
 * @param absences the other pods of the cluster that a maintenance will bring back
 */
public record PendingDeletion(
        StopRequest.Kind kind, Phase phase, boolean overdue, Set<NodeId> removed, List<Absence> absences) {

    /** The progress of the deletion, resize or scale-down. */
    public enum Phase {
        /** The server process that the request would stop still runs. */
        WAITING,
        /** The API server has accepted a resize, and the kubelet will restart the server when the worker has room. */
        DEFERRED,
        /** The request has timed out and the server still runs. Its sender has given up, or was refused by another. */
        EXPIRED,
        /** The server has stopped, or its pod is terminating. */
        STOPPED
    }

    /**
     * A pod in maintenance.
     *
     * @param shard the slots of the shard to which the pod returns
     * @param restarts whether a deletion or a resize stops the pod, and its server is not ready again yet
     */
    public record Absence(String pod, String maintenance, SlotRanges shard, boolean restarts) {}

    public PendingDeletion {
        removed = Set.copyOf(removed);
        absences = List.copyOf(absences);
    }

    public boolean isScaleDown() {
        return kind == StopRequest.Kind.ScaleDown;
    }
}
