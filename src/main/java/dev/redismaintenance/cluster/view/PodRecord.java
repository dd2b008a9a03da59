package dev.redismaintenance.cluster.view;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The requests for which a pod is out of service, stored with the pod's one live snapshot. The snapshot lasts until the last of these
 * requests has ended.
 *
 * @param replaces the earlier snapshots of the pod. They no longer count, and are deleted next
 */
public record PodRecord(List<Entry> requests, List<String> replaces) {

    /** A snapshot without a record is for the request that took it. */
    public static final PodRecord NONE = new PodRecord(List.of(), List.of());

    /**
     * @param uid that of the pod's NodeMaintenance
     * @param worker where the pod ran when the request was admitted. That worker counts as down
     * @param visits the pod had come to that worker during an earlier request, and has its home on another worker
     * @param superseded the pod has served since, and a later request has taken it out again
     */
    public record Entry(String uid, Optional<String> worker, boolean visits, boolean superseded) {

        public static Entry on(String uid, Optional<String> worker) {
            return new Entry(uid, worker, false, false);
        }
    }

    public PodRecord {
        requests = List.copyOf(requests);
        replaces = List.copyOf(replaces);
    }

    public Optional<Entry> of(String uid) {
        return requests.stream().filter(entry -> entry.uid().equals(uid)).findFirst();
    }

    public PodRecord without(String uid) {
        return new PodRecord(
                requests.stream().filter(entry -> !entry.uid().equals(uid)).toList(), replaces);
    }

    /** Returns the record after later requests have taken the pod out again. */
    public PodRecord followedBy(List<Entry> later, Optional<String> recordedWorker, List<String> replaced) {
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
        return new PodRecord(Stream.concat(earlier, added).toList(), replaced);
    }
}
