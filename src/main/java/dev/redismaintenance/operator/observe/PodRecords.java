package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.PodRecord;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EarlierStatus;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.PresenceReader;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Admission;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the live snapshot of each pod in a namespace, and the requests that use it. This is a pure function.
 *
 * <ol>
 * <li>A snapshot is live while one of its requests exists, or the label of a pod names it.</li>
 * <li>A further request joins at once while another request keeps the pod out of service.</li>
 * <li>A pod that has left its worker, or is restored, is an ordinary node. A further request has to pass the checks of a start, and
 *     sees no snapshot until then. Its first step renews the snapshot.</li>
 * </ol>
 */
public final class PodRecords {

    private static final Comparator<Snapshot> OLDEST_FIRST = Comparator.comparing(
                    (Snapshot s) -> s.placement().map(Placement::takenAt).orElse(""))
            .thenComparing(s -> s.placement().map(Placement::currentEpoch).orElse(0L))
            .thenComparing(Snapshot::name);

    private final List<NodeMaintenance> all;
    private final List<Snapshot> snapshots;
    private final Map<String, PodFacts> pods;
    private final Map<String, NodeMaintenance> byUid = new HashMap<>();
    private final Map<String, Optional<LiveSnapshot>> byPod = new HashMap<>();

    public PodRecords(List<NodeMaintenance> all, List<Snapshot> snapshots, Map<String, PodFacts> pods) {
        this.all = all;
        this.snapshots = snapshots.stream().sorted(OLDEST_FIRST).toList();
        this.pods = pods;
        all.stream().filter(m -> !Intent.hasNodeName(m)).forEach(m -> byUid.put(uid(m), m));
    }

    Optional<LiveSnapshot> ofPod(String pod) {
        return byPod.computeIfAbsent(pod, this::find);
    }

    /** Returns the snapshots of all pods that are in maintenance. */
    Stream<Snapshot> live() {
        return snapshots.stream()
                .filter(s -> s.placement()
                        .flatMap(p -> ofPod(p.podName()))
                        .filter(live -> live.snapshot() == s)
                        .isPresent());
    }

    /** Returns the snapshot with which the request works. */
    Optional<LiveSnapshot> of(NodeMaintenance m) {
        return ofPod(podName(m))
                .filter(live -> live.keptOut() || live.record().of(uid(m)).isPresent());
    }

    /** Returns whether the pod has a snapshot, and the request has not been admitted to it. */
    boolean awaitsAdmission(NodeMaintenance m) {
        return ofPod(podName(m)).isPresent() && of(m).isEmpty();
    }

    Admission admission(NodeMaintenance m) {
        Optional<PodRecord> record = of(m).map(LiveSnapshot::record);
        Optional<PodRecord.Entry> own = record.flatMap(found -> found.of(uid(m)));
        boolean visits = own.filter(PodRecord.Entry::visits).isPresent();
        // skipShardsRestore is the way out of a restore that has stalled, so it ends the other restores too
        boolean endsAll = m.getSpec().isSkipShardsRestore() && !visits;
        boolean shared = record.stream()
                .flatMap(found -> found.without(uid(m)).requests().stream())
                .map(entry -> byUid.get(entry.uid()))
                .anyMatch(other -> Intent.wants(other) || !(endsAll || Intent.dryRun(other)));
        Optional<String> worker =
                own.map(PodRecord.Entry::worker).orElseGet(() -> of(m).flatMap(live -> workerOf(m, live.snapshot())));
        return new Admission(
                worker,
                own.isPresent(),
                visits,
                own.filter(PodRecord.Entry::superseded).isPresent(),
                shared);
    }

    Presence presence(NodeMaintenance m) {
        return of(m).map(live -> presence(m, live.snapshot(), live.record()))
                .orElseGet(() -> PresenceReader.of(m, all, pod(m), false));
    }

    private Presence presence(NodeMaintenance m, Snapshot snapshot, PodRecord record) {
        boolean superseded =
                record.of(uid(m)).filter(PodRecord.Entry::superseded).isPresent();
        return PresenceReader.of(m, all, pod(m), !snapshot.transfers().isEmpty() && !superseded);
    }

    /** Returns whether the pod has left the worker of this maintenance, which has not closed it for its return. */
    boolean servesElsewhere(NodeMaintenance m) {
        boolean closed = pod(m).filter(pod ->
                        pod.closed() && Children.isMarkedBy(m.getMetadata().getName(), pod))
                .isPresent();
        Presence presence = presence(m);
        return presence == Presence.AWAY || (presence == Presence.GOING_HOME && !closed);
    }

    private Optional<LiveSnapshot> find(String pod) {
        Optional<String> labelled =
                Optional.ofNullable(pods.get(pod)).flatMap(PodFacts::mark).map(Mark::snapshot);
        List<Snapshot> own = snapshots.stream()
                .filter(s -> isOf(s, pod) || labelled.equals(Optional.of(s.name())))
                .filter(s -> !requests(s).isEmpty() || isLabelled(s))
                .toList();
        Set<String> replaced =
                own.stream().flatMap(s -> s.record().replaces().stream()).collect(Collectors.toSet());
        Optional<Snapshot> latest =
                own.stream().filter(s -> !replaced.contains(s.name())).reduce((earlier, later) -> later);
        return latest.map(snapshot -> live(
                pod,
                snapshot,
                snapshots.stream()
                        .filter(s -> s != snapshot && s.placement().isPresent())
                        .filter(s -> snapshot.record().replaces().contains(s.name())
                                || (own.contains(s) && !s.requests().isEmpty()))
                        .map(s -> new LiveSnapshot(s, new PodRecord(requests(s), List.of()), List.of(), false))
                        .toList()));
    }

    private LiveSnapshot live(String pod, Snapshot snapshot, List<LiveSnapshot> surplus) {
        PodRecord stored = new PodRecord(requests(snapshot), snapshot.record().replaces());
        boolean keptOut = stored.requests().isEmpty()
                || stored.requests().stream().anyMatch(entry -> keepsOut(byUid.get(entry.uid()), snapshot, stored));
        Stream<PodRecord.Entry> joining = all.stream()
                .filter(m -> keptOut
                        && pod.equals(podName(m))
                        && ProgressReader.holds(m)
                        && stored.of(uid(m)).isEmpty())
                .filter(m -> surplus.stream()
                        .allMatch(other -> other.record().of(uid(m)).isEmpty()))
                .map(m -> PodRecord.Entry.on(uid(m), workerOf(m, snapshot)));
        PodRecord record =
                new PodRecord(Stream.concat(stored.requests().stream(), joining).toList(), stored.replaces());
        return new LiveSnapshot(snapshot, record, surplus, keptOut);
    }

    private boolean keepsOut(NodeMaintenance m, Snapshot snapshot, PodRecord record) {
        boolean serves = !Intent.wants(m)
                && pod(m).flatMap(PodFacts::mark).isEmpty()
                && (ProgressReader.is(m, Fact.RESTORED) || ProgressReader.of(m) == Stage.POSTPONED);
        return !serves && presence(m, snapshot, record) == Presence.HERE;
    }

    /** Returns the requests of the snapshot that still exist. Earlier versions noted a joined snapshot only at the request. */
    private List<PodRecord.Entry> requests(Snapshot snapshot) {
        Stream<PodRecord.Entry> joined = all.stream()
                .filter(m -> !snapshot.isFor(uid(m))
                        && (Intent.wants(m) || snapshot.record().requests().isEmpty()))
                .filter(m -> Intent.wants(m) || !m.getSpec().getSnapshotName().equals(snapshot.name()))
                .filter(m -> ProgressReader.snapshot(m).equals(Optional.of(snapshot.name())))
                .map(m -> PodRecord.Entry.on(
                        uid(m), EarlierStatus.lastWorker(m, pod(m)).or(() -> workerOf(m, snapshot))));
        return Stream.concat(snapshot.requests().stream().filter(entry -> byUid.containsKey(entry.uid())), joined)
                .toList();
    }

    private Optional<String> workerOf(NodeMaintenance m, Snapshot snapshot) {
        return pod(m).flatMap(PodFacts::kubernetesNode)
                .or(() -> snapshot.placement().flatMap(Placement::machine));
    }

    private boolean isLabelled(Snapshot snapshot) {
        return pods.values().stream()
                .flatMap(pod -> pod.mark().stream())
                .anyMatch(mark -> mark.snapshot().equals(snapshot.name()));
    }

    private static boolean isOf(Snapshot snapshot, String pod) {
        return snapshot.placement()
                .map(placement -> placement.podName().equals(pod))
                .orElseGet(() -> snapshot.podLabel().equals(SnapshotMap.podLabel(pod)));
    }

    private Optional<PodFacts> pod(NodeMaintenance m) {
        return Optional.ofNullable(pods.get(podName(m)));
    }

    private static String podName(NodeMaintenance m) {
        return m.getSpec().getPodName();
    }

    private static String uid(NodeMaintenance m) {
        return m.getMetadata().getUid();
    }
}
