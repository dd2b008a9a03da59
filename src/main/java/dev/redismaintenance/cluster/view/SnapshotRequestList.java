package dev.redismaintenance.cluster.view;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the NodeMaintenances (the requests) that share the snapshot of one pod. The list is stored with that snapshot.
 * A pod has only one valid snapshot, which is kept until the last of these requests has ended.
 *
 * @param replaces the names of the pod's earlier snapshots. They are no longer valid, and the operator deletes them
 *     next
 */
public record SnapshotRequestList(List<Entry> requests, List<String> replaces) {

    /** Stands for a snapshot without such a list. That snapshot belongs only to the request that took it. */
    public static final SnapshotRequestList NONE = new SnapshotRequestList(List.of(), List.of());

    /**
     * One request that uses the snapshot.
     *
     * @param uid the UID of the pod's NodeMaintenance
     * @param worker the worker on which the pod ran when the request began. The safety checks count that worker as down
     * @param visits whether the pod had only moved to that worker during an earlier request, and originally ran on
     *     another worker
     * @param superseded whether the pod has served since this request, and a later request has taken it out of service
     *     again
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

    /** Returns the record after later requests have taken the pod out of service again. */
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
