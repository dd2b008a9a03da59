package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;

/**
 * The current snapshot of a pod that is in maintenance, together with the requests that use this snapshot.
 *
 * @param record the list of requests as it should be stored. It omits the requests that no longer exist, and includes
 *     the requests that have just begun to share the snapshot
 * @param surplus further snapshots of the pod, left over from an interrupted renewal or from version 0.2.0
 * @param keptOut whether a request already keeps the pod out of service. A further request then shares the snapshot
 *     without passing the safety checks for the start of a maintenance
 */
public record LiveSnapshot(Snapshot snapshot, SnapshotRequestList record, List<LiveSnapshot> surplus, boolean keptOut) {

    /** Returns whether the stored snapshots have to be updated before any other step is taken for the pod. */
    public boolean isOutdated() {
        return snapshot.placement().isPresent() && (!surplus.isEmpty() || hasUnstoredRequest());
    }

    /**
     * Returns whether a request uses the snapshot but is not stored in it yet. A snapshot that stores no request at all
     * is left alone. It is a copy under another name, and counts only while the pod's label names it.
     */
    private boolean hasUnstoredRequest() {
        return !snapshot.requests().isEmpty() && !snapshot.requests().containsAll(record.requests());
    }
}
