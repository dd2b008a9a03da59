package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * Describes how one NodeMaintenance (the request) uses the snapshot of its pod, which records the roles, slots and
 * settings to restore. Several requests for the same pod can share one snapshot.
 *
 * @param worker the worker that the safety checks assume to be down for this request
 * @param listed whether the snapshot lists the request as one of its users. An unlisted request may be a dry run that
 *     only watches, or a request with {@code mode: Off} that only helps to restore
 * @param visits whether the pod had only moved to this worker during an earlier request, and originally ran on another
 *     worker
 * @param superseded whether a later request has taken the pod out of service on another worker
 * @param shared whether another request still needs the snapshot
 */
public record SnapshotUse(Optional<String> worker, boolean listed, boolean visits, boolean superseded, boolean shared) {

    /** Returns the value for a NodeMaintenance that shares its pod's recorded state with no other NodeMaintenance. */
    public static SnapshotUse sole(Optional<String> worker) {
        return new SnapshotUse(worker, true, false, false, false);
    }
}
