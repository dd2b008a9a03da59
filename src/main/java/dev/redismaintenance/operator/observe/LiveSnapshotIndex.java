package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PodWorkerPresence;
import dev.redismaintenance.plan.SnapshotUse;
import dev.redismaintenance.snapshot.RedisNodePodFinder;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the snapshot that is in use ("live") for each pod of a namespace. A snapshot records the roles, slots and
 * settings to restore after a maintenance. Several maintenance requests for one pod can share it. This class does no
 * I/O.
 *
 * <ol>
 * <li>A snapshot is live while one of its requests exists, or while the label of a pod names the snapshot.</li>
 * <li>While one request keeps a pod out of service, a second request for that pod shares the snapshot at once. The code
 *     calls this admission.</li>
 * <li>A pod that is restored, or has moved to another worker, serves normally again. A second request for that pod must
 *     first pass the safety checks, and then takes a fresh snapshot.</li>
 * </ol>
 */
public final class LiveSnapshotIndex {

    private static final Comparator<Snapshot> OLDEST_FIRST = Comparator.comparing(
                    (Snapshot s) -> s.placement().map(Placement::takenAt).orElse(""))
            .thenComparing(s -> s.placement().map(Placement::currentEpoch).orElse(0L))
            .thenComparing(Snapshot::name);

    private final List<MaintenanceRequest> all;
    private final List<Snapshot> snapshots;
    private final Map<String, PodFacts> pods;
    private final Map<String, MaintenanceRequest> byUid = new HashMap<>();
    private final Map<String, Optional<LiveSnapshot>> byPod = new HashMap<>();

    public LiveSnapshotIndex(List<MaintenanceRequest> all, List<Snapshot> snapshots, Map<String, PodFacts> pods) {
        this.all = all;
        this.snapshots = snapshots.stream().sorted(OLDEST_FIRST).toList();
        this.pods = pods;
        all.stream().filter(m -> !m.isOfWorker()).forEach(m -> byUid.put(m.uid(), m));
    }

    Optional<LiveSnapshot> ofPod(String pod) {
        return byPod.computeIfAbsent(pod, this::find);
    }

    /** Returns the snapshots of all pods that are in maintenance. */
    Stream<Snapshot> live() {
        return snapshots.stream()
                .filter(s -> s.placement()
                        .flatMap(p -> ofPod(p.podName()))
                        .filter(live -> live.snapshot().name().equals(s.name()))
                        .isPresent());
    }

    /** Returns the recorded roles, slots and settings from which this maintenance request will restore its pod. */
    Optional<LiveSnapshot> of(MaintenanceRequest m) {
        return ofPod(m.pod())
                .filter(live -> live.keptOut() || live.record().of(m.uid()).isPresent());
    }

    /**
     * Returns whether an earlier maintenance still has a snapshot of the pod's roles and slots, which this request
     * cannot use before it has passed the safety checks.
     */
    boolean awaitsAdmission(MaintenanceRequest m) {
        return ofPod(m.pod()).isPresent() && of(m).isEmpty();
    }

    SnapshotUse admission(MaintenanceRequest m) {
        Optional<SnapshotRequestList> record = of(m).map(LiveSnapshot::record);
        Optional<SnapshotRequestList.Entry> own = record.flatMap(found -> found.of(m.uid()));
        boolean visits = own.filter(SnapshotRequestList.Entry::visits).isPresent();
        // Several maintenances can share one pod. A user sets skipShardsRestore on one of them to give up a restore
        // that is stuck, so the others must not retry that restore.
        boolean endsAll = m.spec().isSkipShardsRestore() && !visits;
        boolean shared = record.stream()
                .flatMap(found -> found.without(m.uid()).requests().stream())
                .map(entry -> byUid.get(entry.uid()))
                .anyMatch(other -> other.wants() || !(endsAll || other.dryRun()));
        Optional<String> worker = own.map(SnapshotRequestList.Entry::worker)
                .orElseGet(() -> of(m).flatMap(live -> workerOf(m, live.snapshot())));
        return new SnapshotUse(
                worker,
                own.isPresent(),
                visits,
                own.filter(SnapshotRequestList.Entry::superseded).isPresent(),
                shared);
    }

    PodWorkerPresence presence(MaintenanceRequest m) {
        return of(m).map(live -> presence(m, live.snapshot(), live.record())).orElseGet(() -> presence(m, false));
    }

    private PodWorkerPresence presence(MaintenanceRequest m, Snapshot snapshot, SnapshotRequestList record) {
        boolean superseded =
                record.of(m.uid()).filter(SnapshotRequestList.Entry::superseded).isPresent();
        return presence(m, !snapshot.transfers().isEmpty() && !superseded);
    }

    /**
     * Returns whether the maintenance treats its pod as on the worker, away from it, or moving back to it. A pod whose
     * slots were migrated is always treated as on the worker, so it stays without slots. If it got them back on another
     * worker, they would have to migrate out and in again when the pod moves back.
     */
    private PodWorkerPresence presence(MaintenanceRequest m, boolean slotsMoved) {
        if (m.owner().isEmpty() || m.scope() != MaintenanceScope.PART || slotsMoved) {
            return PodWorkerPresence.HERE;
        }
        Optional<String> worker = pod(m).flatMap(PodFacts::kubernetesNode);
        boolean elsewhere = worker.isPresent() && !worker.equals(m.worker());
        if (elsewhere
                && m.wants()
                && m.root().state().goingHome().contains(pod(m).orElseThrow().uid())) {
            return PodWorkerPresence.GOING_HOME;
        }
        // A pod that has left the worker once need not go into maintenance again in two cases: it is unscheduled after
        // another eviction, or the worker's maintenance is already ending. Treat it as still away then.
        boolean stillAway = m.is(Fact.LEFT) && (worker.isEmpty() || (!m.root().wants() && m.wants()));
        return elsewhere || stillAway ? PodWorkerPresence.AWAY : PodWorkerPresence.HERE;
    }

    /**
     * Returns whether the pod has moved off the worker that is in maintenance, and serves normally on another one. The
     * result turns false when the operator takes the pod out of service to move it back.
     */
    boolean servesElsewhere(MaintenanceRequest m) {
        boolean closed = pod(m).filter(pod -> pod.closed() && Children.isMarkedBy(m.name(), pod))
                .isPresent();
        PodWorkerPresence presence = presence(m);
        return presence == PodWorkerPresence.AWAY || (presence == PodWorkerPresence.GOING_HOME && !closed);
    }

    private Optional<LiveSnapshot> find(String pod) {
        Optional<String> labelled =
                Optional.ofNullable(pods.get(pod)).flatMap(PodFacts::mark).map(Mark::snapshot);
        List<Snapshot> own = snapshots.stream()
                .filter(s -> isOf(s, pod) || labelled.equals(Optional.of(s.name())))
                .filter(s -> !requests(s).isEmpty() || isLabelled(s))
                .toList();
        // Snapshots are compared by name. Their equals method compares the whole recorded cluster, which took a tenth
        // of a drain's CPU time (measured with 30 pods).
        Set<String> names = own.stream().map(Snapshot::name).collect(Collectors.toSet());
        Set<String> replaced =
                own.stream().flatMap(s -> s.record().replaces().stream()).collect(Collectors.toSet());
        Optional<Snapshot> latest =
                own.stream().filter(s -> !replaced.contains(s.name())).reduce((earlier, later) -> later);
        return latest.map(snapshot -> live(
                pod,
                snapshot,
                snapshots.stream()
                        .filter(s -> !s.name().equals(snapshot.name())
                                && s.placement().isPresent())
                        .filter(s -> snapshot.record().replaces().contains(s.name())
                                || (names.contains(s.name()) && !s.requests().isEmpty()))
                        .map(s ->
                                new LiveSnapshot(s, new SnapshotRequestList(requests(s), List.of()), List.of(), false))
                        .toList()));
    }

    private LiveSnapshot live(String pod, Snapshot snapshot, List<LiveSnapshot> surplus) {
        SnapshotRequestList stored =
                new SnapshotRequestList(requests(snapshot), snapshot.record().replaces());
        boolean keptOut = stored.requests().isEmpty()
                || stored.requests().stream().anyMatch(entry -> keepsOut(byUid.get(entry.uid()), snapshot, stored));
        Stream<SnapshotRequestList.Entry> joining = all.stream()
                .filter(m -> keptOut
                        && pod.equals(m.pod())
                        && m.holds()
                        && stored.of(m.uid()).isEmpty())
                .filter(m -> surplus.stream()
                        .allMatch(other -> other.record().of(m.uid()).isEmpty()))
                .map(m -> SnapshotRequestList.Entry.on(m.uid(), workerOf(m, snapshot)));
        SnapshotRequestList record = new SnapshotRequestList(
                Stream.concat(stored.requests().stream(), joining).toList(), stored.replaces());
        return new LiveSnapshot(snapshot, record, surplus, keptOut);
    }

    private boolean keepsOut(MaintenanceRequest m, Snapshot snapshot, SnapshotRequestList record) {
        boolean serves = !m.wants()
                && pod(m).flatMap(PodFacts::mark).isEmpty()
                && (m.is(Fact.RESTORED) || m.stage() == MaintenanceStage.POSTPONED);
        return !serves && presence(m, snapshot, record) == PodWorkerPresence.HERE;
    }

    /**
     * Returns the existing maintenance requests that restore from the snapshot. Besides those that the snapshot lists,
     * these are the requests that name the snapshot in their own progress annotation, as earlier operator versions did.
     * An ending request of the second kind is included only if no listed request exists any more, because it then has
     * to do the restore itself.
     */
    private List<SnapshotRequestList.Entry> requests(Snapshot snapshot) {
        boolean unused = snapshot.record().requests().stream().noneMatch(entry -> byUid.containsKey(entry.uid()));
        Stream<SnapshotRequestList.Entry> joined = all.stream()
                .filter(m -> !snapshot.isFor(m.uid()) && (m.wants() || unused))
                .filter(m -> m.wants() || !m.spec().getSnapshotName().equals(snapshot.name()))
                .filter(m -> m.snapshot().equals(Optional.of(snapshot.name())))
                .map(m -> SnapshotRequestList.Entry.on(
                        m.uid(), m.progress().get(Text.LAST_WORKER).or(() -> workerOf(m, snapshot))));
        return Stream.concat(snapshot.requests().stream().filter(entry -> byUid.containsKey(entry.uid())), joined)
                .toList();
    }

    private Optional<String> workerOf(MaintenanceRequest m, Snapshot snapshot) {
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

    private Optional<PodFacts> pod(MaintenanceRequest m) {
        return Optional.ofNullable(pods.get(m.pod()));
    }

    /**
     * Returns the pod that the request names. Once the maintenance has begun, returns the pod in which the recorded
     * node runs now, whose name may differ.
     */
    Optional<PodFacts> podOf(MaintenanceRequest m, Function<String, Optional<NodeId>> answers) {
        Optional<Snapshot> begun =
                of(m).map(LiveSnapshot::snapshot).filter(s -> s.placement().isPresent());
        return begun.isPresent() ? RedisNodePodFinder.of(begun.get(), pods.values(), answers) : pod(m);
    }

    /** Returns the nodes that the cluster had when the maintenance of the request's pod began. */
    Set<NodeId> recordedNodes(MaintenanceRequest m) {
        return ofPod(m.pod())
                .flatMap(live -> live.snapshot().placement())
                .map(p -> p.positions().keySet())
                .orElse(Set.of());
    }

    /** Returns all stored records of roles and slots in the namespace, including those that no maintenance uses. */
    List<Snapshot> snapshots() {
        return snapshots;
    }

    /**
     * Returns whether the maintenance is still requested, but its pod has moved to another worker and serves normally
     * there.
     */
    boolean isAway(MaintenanceRequest m) {
        return m.wants() && servesElsewhere(m);
    }

    /**
     * Returns whether the maintenance has begun. That is the case if the request uses a snapshot, or if the pod has the
     * maintenance label and no other request has a snapshot of the pod.
     */
    boolean hasBegun(MaintenanceRequest m) {
        return of(m).isPresent() || (pod(m).flatMap(PodFacts::mark).isPresent() && !awaitsAdmission(m));
    }

    boolean movedSlots(MaintenanceRequest m) {
        return of(m).filter(live -> !live.snapshot().transfers().isEmpty()).isPresent();
    }

    boolean borrows(MaintenanceRequest m) {
        return of(m).filter(live -> !live.snapshot().loans().isEmpty()).isPresent();
    }
}
