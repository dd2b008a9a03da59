package dev.redismaintenance.cluster.view;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the NodeMaintenances ("requests") that share one pod's snapshot, which is the record of roles, slots and
 * settings to restore. The list is stored with the snapshot. A pod has only one valid snapshot, which is kept until the
 * last of these NodeMaintenances has ended.
 *
 * @param replaces the names of the pod's earlier snapshots. They are no longer valid, and the operator deletes them
 *     next
 */
public record SnapshotRequestList(List<Entry> requests, List<String> replaces) {

    /** The value for a snapshot that stores no list of NodeMaintenances. Only its creator uses such a snapshot. */
    public static final SnapshotRequestList NONE = new SnapshotRequestList(List.of(), List.of());

    /**
     * One NodeMaintenance that shares the pod's snapshot (the record of roles, slots and settings to restore).
     *
     * @param uid the UID of the NodeMaintenance
     * @param worker the worker on which the pod ran when this maintenance began. The safety checks assume that this
     *     worker goes down
     * @param visits whether that worker is not the pod's original worker. For example, the drain of worker A has moved
     *     the pod to B, and this maintenance drains B
     * @param superseded whether the pod has served again since this maintenance, and a later maintenance has taken it
     *     out of service
     */
    public record Entry(String uid, Optional<String> worker, boolean visits, boolean superseded) {

        public static Entry on(String uid, Optional<String> worker) {
            return new Entry(uid, worker, false, false);
        }
    }

    public SnapshotRequestList {
        requests = List.copyOf(requests);
        replaces = List.copyOf(replaces);
    }

    public Optional<Entry> of(String uid) {
        return requests.stream().filter(entry -> entry.uid().equals(uid)).findFirst();
    }

    public SnapshotRequestList without(String uid) {
        return new SnapshotRequestList(
                requests.stream().filter(entry -> !entry.uid().equals(uid)).toList(), replaces);
    }

    /**
     * Returns this list with the NodeMaintenances in {@code later} added, which take the pod out of service again. The
     * other entries are marked as superseded.
     */
    public SnapshotRequestList followedBy(List<Entry> later, Optional<String> recordedWorker, List<String> replaced) {
        Optional<String> home = requests.stream()
                .filter(entry -> !entry.visits())
                .findFirst()
                .flatMap(Entry::worker)
                .or(() -> recordedWorker);
        Stream<Entry> earlier = requests.stream()
                .filter(entry -> later.stream().noneMatch(other -> other.uid().equals(entry.uid())))
                .map(entry -> new Entry(entry.uid(), entry.worker(), entry.visits(), true));
        Stream<Entry> added = later.stream()
                .map(entry ->
                        new Entry(entry.uid(), entry.worker(), !entry.worker().equals(home), false));
        return new SnapshotRequestList(Stream.concat(earlier, added).toList(), replaced);
    }
}
