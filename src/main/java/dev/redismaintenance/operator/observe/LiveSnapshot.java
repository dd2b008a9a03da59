package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.view.PodRecord;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;

/**
 * The one snapshot of a pod that is in maintenance, with the requests that use it.
 *
 * @param record what is to be stored. It lacks requests that no longer exist, and has those that have just joined
 * @param surplus further snapshots of the pod, which an interrupted renewal or version 0.2.0 has left
 * @param keptOut a request keeps the pod out of service, so a further request joins without the checks of a start
 */
public record LiveSnapshot(Snapshot snapshot, PodRecord record, List<LiveSnapshot> surplus, boolean keptOut) {

    /** Returns whether a write is due before any other step for the pod. */
    public boolean isOutdated() {
        return snapshot.placement().isPresent() && (!surplus.isEmpty() || hasUnstoredRequest());
    }

    /** A copy under another name has no record, and lasts only while the pod's label names it. */
    private boolean hasUnstoredRequest() {
        return !snapshot.requests().isEmpty() && !snapshot.requests().containsAll(record.requests());
    }
}
