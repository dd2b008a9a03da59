package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;

/**
 * The snapshot of a pod that is in maintenance, with the NodeMaintenances that share it. A snapshot records the roles,
 * slots and settings that the operator restores afterwards.
 *
 * @param record the list of requests as it should be stored. It omits the requests that no longer exist, and includes
 *     the requests that have just begun to share the snapshot
 * @param surplus further snapshots of the pod, left over from an interrupted renewal or from version 0.2.0
 * @param keptOut whether a maintenance already keeps the pod out of service. A second maintenance of the pod then
 *     shares the snapshot, and skips the safety checks for a start
 */
public record LiveSnapshot(Snapshot snapshot, SnapshotRequestList record, List<LiveSnapshot> surplus, boolean keptOut) {

    /**
     * Returns whether the operator must first clean up the pod's stored snapshots, before it takes any other step. That
     * is the case if duplicates exist, or if the list of the maintenances that use the snapshot is incomplete.
     */
    public boolean isOutdated() {
        return snapshot.placement().isPresent() && (!surplus.isEmpty() || hasUnstoredRequest());
    }

    /**
     * Returns whether a maintenance uses the snapshot but is missing from the snapshot's stored list of users. A
     * snapshot with an empty list is never updated. It is a copy under another name, which is in use only while the
     * pod's label names it.
     */
    private boolean hasUnstoredRequest() {
        return !snapshot.requests().isEmpty() && !snapshot.requests().containsAll(record.requests());
    }
}
