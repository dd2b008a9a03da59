package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.observe.LiveSnapshotIndex;
import dev.redismaintenance.operator.observe.MaintenanceOrder;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainActivity.Demand;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainActivity.Whereabouts;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Works out how far each automatic maintenance of a namespace has come, and where its pods run now. */
record AutomaticMaintenanceProgress(
        List<MaintenanceRequest> all,
        List<PodFacts> pods,
        List<Snapshot> snapshots,
        Predicate<String> scaledAway,
        Predicate<String> lacksStatefulSet,
        NamespaceMemory namespace,
        Instant now) {

    DrainMemory known() {
        return namespace.drains();
    }

    /**
     * Remembers which workers and pods a drain or an update wants to stop, and whether each pod has been replaced yet.
     * The code that reconciles each Redis cluster reads these facts from the {@link DrainMemory}.
     */
    void publish(Map<DrainTarget, Signal> signals, List<MaintenanceRequest> current) {
        List<MaintenanceRequest> automatic =
                all.stream().filter(MaintenanceRequest::automatic).toList();
        known().keep(automatic.stream().map(MaintenanceRequest::uid).collect(Collectors.toSet()));
        Map<String, Whereabouts> whereabouts = automatic.stream()
                .filter(m -> !m.isOfWorker())
                .collect(Collectors.toMap(
                        MaintenanceRequest::uid, m -> new Whereabouts(where(m), away(m), failsElsewhere(m))));
        Map<DrainTarget, Demand> demands = new HashMap<>();
        signals.forEach((target, signal) -> demands.put(target, new Demand(signal, Duration.ZERO, Duration.ZERO, 0)));
        for (MaintenanceRequest m : current) {
            known().lastTurn().put(m.target(), now);
            // The drain makes progress once any of its pods has left the worker. So forget how many earlier
            // maintenances of this worker or pod have ended without an eviction.
            if (ofPods(m).stream().anyMatch(own -> where(own) != Pods.HERE)) {
                known().fruitlessTurns().remove(m.target());
            }
            Duration silence = since(known().lastRequest().getOrDefault(m.uid(), now));
            int fruitless = known().fruitlessTurns().getOrDefault(m.target(), 0);
            demands.computeIfPresent(
                    m.target(), (target, demand) -> new Demand(demand.signal(), quiet(m), silence, fruitless));
        }
        known().setActivity(new DrainActivity(demands, whereabouts));
    }

    /**
     * Returns the planned starts and ends of automatic maintenances, and adds an end for each maintenance that has to
     * let another one in the same Redis cluster go first. {@link MaintenanceOrder} decides which these are.
     */
    List<DrainAction> withThoseGivingWay(List<DrainAction> planned) {
        Map<String, PodFacts> byName = pods.stream().collect(Collectors.toMap(PodFacts::name, pod -> pod));
        LiveSnapshotIndex records = new LiveSnapshotIndex(all, snapshots, byName);
        Map<ClusterMemory, List<MaintenanceRequest>> byCluster = new LinkedHashMap<>();
        all.stream()
                .flatMap(m -> m.isOfWorker() ? m.pending(all).stream() : Stream.of(m))
                .forEach(m -> namespace
                        .clusterOf(m)
                        .ifPresent(c -> byCluster
                                .computeIfAbsent(c, any -> new ArrayList<>())
                                .add(m)));
        Set<String> ending = planned.stream()
                .flatMap(action -> ended(action).stream())
                .collect(Collectors.toCollection(HashSet::new));
        List<DrainAction> actions = new ArrayList<>(planned);
        for (List<MaintenanceRequest> cluster : byCluster.values()) {
            new MaintenanceOrder(cluster, records, byName, known().activity())
                    .givingWay().stream()
                            .filter(end -> ending.add(end.maintenance()))
                            .forEach(actions::add);
        }
        return actions;
    }

    DrainPlanner.Running of(MaintenanceRequest m, String lapsed) {
        List<String> removed = ofPods(m).stream()
                .filter(own -> where(own) == Pods.SCALED_AWAY)
                .map(own -> own.name())
                .toList();
        return new DrainPlanner.Running(m.name(), m.target(), where(m), away(m), m.isDeleted(), lapsed, removed);
    }

    private static Optional<String> ended(DrainAction action) {
        if (action instanceof DrainAction.EndWithoutRestore end) {
            return Optional.of(end.maintenance());
        }
        return action instanceof DrainAction.End end ? Optional.of(end.maintenance()) : Optional.empty();
    }

    /** Returns the known clusters of the pods of a worker, or of one pod. */
    Set<ClusterId> clustersOf(DrainTarget target) {
        return podsOf(target)
                .flatMap(pod -> namespace.clusters().ofPod(pod.name()).stream())
                .map(ClusterMemory::id)
                .collect(Collectors.toSet());
    }

    private Stream<PodFacts> podsOf(DrainTarget target) {
        return pods.stream()
                .filter(pod ->
                        target instanceof DrainTarget.Pod ? pod.name().equals(target.name()) : pod.isOn(target.name()));
    }

    /**
     * Returns whether a worker's maintenance has only cleanup left. Each of its pods has either left the worker and may
     * be moved back, or has to wait for other pods before it gets its original Redis role back.
     */
    boolean onlyRemembersHomes(MaintenanceRequest m) {
        return !ofPods(m).isEmpty()
                && ofPods(m).stream()
                        .allMatch(own -> where(own) != Pods.HERE || own.stage() == MaintenanceStage.POSTPONED);
    }

    /** Returns whether a pod will not return, so that its maintenance has to be ended. */
    boolean hasLostPod(MaintenanceRequest m) {
        return Set.of(Pods.SCALED_AWAY, Pods.DELETED).contains(where(m))
                || ofPods(m).stream().anyMatch(own -> where(own) == Pods.SCALED_AWAY);
    }

    /** Returns whether the pod is gone, and no StatefulSet has to recreate it. Another controller may never do so. */
    boolean hasNoSuccessor(MaintenanceRequest m) {
        return awaitsOnly(m, lacksStatefulSet.or(pod -> UpdatePlan.ordinal(pod).isEmpty()));
    }

    private List<MaintenanceRequest> ofPods(MaintenanceRequest m) {
        return m.isOfWorker() ? m.parts(all) : List.of(m);
    }

    /**
     * Returns one maintenance for each affected pod. A worker's maintenance creates a NodeMaintenance for each of its
     * pods, and the result also includes those that it has yet to create.
     */
    private Stream<MaintenanceRequest> withPending(MaintenanceRequest m) {
        return Stream.concat(ofPods(m).stream(), m.pending(all).stream());
    }

    Pods where(MaintenanceRequest m) {
        Pods where = m.isOfSinglePod() ? whereOne(m) : whereAll(m);
        if (where != Pods.UNPLACED) {
            return where;
        }
        boolean scaleDown = m.requestedBy().equals(Optional.of(StopRequest.Kind.ScaleDown));
        if (awaitsOnly(m, scaledAway.or(pod -> scaleDown))) {
            return Pods.SCALED_AWAY;
        }
        return awaitsOnly(m, lacksStatefulSet.and(this::hadNoOtherOwner)) ? Pods.DELETED : where;
    }

    /**
     * Returns whether the pod belonged to a StatefulSet or to no controller when its maintenance began. The snapshot,
     * which records the state at that time, names a controller only if it is of another kind, such as a ReplicaSet.
     */
    private boolean hadNoOtherOwner(String pod) {
        return placements()
                .noneMatch(p -> p.podName().equals(pod) && p.controller().isPresent());
    }

    private Stream<Placement> placements() {
        return snapshots.stream().flatMap(snapshot -> snapshot.placement().stream());
    }

    /**
     * Returns whether the operator has begun to work on a pod of this maintenance. A snapshot of the pod's roles and
     * slots is evidence of that.
     */
    boolean hasBegun(MaintenanceRequest m) {
        return ofPods(m).stream()
                .anyMatch(own -> own.hasBegun() || snapshots.stream().anyMatch(s -> s.isFor(own.uid())));
    }

    /** Returns whether the maintenance moves slots or copies a shard to a spare, or has done so. */
    boolean copiesData(MaintenanceRequest m) {
        Set<String> uids = ofPods(m).stream().map(MaintenanceRequest::uid).collect(Collectors.toSet());
        return snapshots.stream()
                .filter(s -> s.requests().stream().anyMatch(entry -> uids.contains(entry.uid())))
                .anyMatch(s -> !s.transfers().isEmpty() || !s.loans().isEmpty());
    }

    private boolean awaitsOnly(MaintenanceRequest m, Predicate<String> gone) {
        List<String> names = withPending(m).map(MaintenanceRequest::pod).toList();
        boolean endsAnyway = m.spec().isSkipShardsRestore() && !m.wants();
        return !endsAnyway
                && names.stream().allMatch(gone)
                && pods.stream().noneMatch(pod -> names.contains(pod.name()));
    }

    /**
     * Returns whether the pod of a single-pod maintenance is still the original ({@code HERE}), has a working
     * replacement ({@code ELSEWHERE}), or has none yet ({@code UNPLACED}).
     */
    private Pods whereOne(MaintenanceRequest m) {
        Optional<PodFacts> pod = podOf(m);
        boolean restarted = m.deletion().isPresent()
                && pod.filter(found -> found.terminating() || m.deletion().get().means(found))
                        .isEmpty();
        if (pod.isPresent() && pod.map(PodFacts::uid).equals(m.origin().podUid()) && !restarted) {
            return Pods.HERE;
        }
        return pod.filter(this::arrived).isPresent() ? Pods.ELSEWHERE : Pods.UNPLACED;
    }

    Optional<PodFacts> podOf(MaintenanceRequest m) {
        return Children.podOf(m.name(), m.pod(), pods);
    }

    /**
     * Returns where the pods of the maintenance run, compared with the drained worker.
     *
     * @param m the maintenance of a worker, or of one of its pods
     */
    private Pods whereAll(MaintenanceRequest m) {
        List<Optional<PodFacts>> found = withPending(m).map(this::podOf).toList();

        List<Optional<String>> workers =
                found.stream().map(pod -> pod.flatMap(PodFacts::kubernetesNode)).toList();
        if (found.isEmpty() || m.worker().isEmpty() || workers.contains(m.worker())) {
            return Pods.HERE;
        }
        if (workers.contains(Optional.<String>empty())) {
            return Pods.UNPLACED;
        }
        return found.stream().flatMap(Optional::stream).allMatch(this::arrived) ? Pods.ELSEWHERE : Pods.ARRIVING;
    }

    /**
     * Returns whether the operator can stop waiting for a replacement pod. It normally waits until the pod is ready. It
     * does not wait if the server was already down before the maintenance, because such a pod may never become ready.
     */
    private boolean arrived(PodFacts pod) {
        return pod.ready()
                || placements().anyMatch(p -> p.wasDown() && p.podName().equals(pod.name()));
    }

    /**
     * Returns whether a replaced or moved pod is not ready, and waiting will not make it a working copy of its shard.
     * Either the pod was already down before its maintenance, or its status says that it cannot start.
     */
    private boolean failsElsewhere(MaintenanceRequest m) {
        return where(m) != Pods.HERE
                && podOf(m).filter(pod -> !pod.ready() && pod.kubernetesNode().isPresent())
                        .filter(pod -> arrived(pod) || pod.reach().standstill().isPresent())
                        .isPresent();
    }

    private Duration away(MaintenanceRequest m) {
        return lasts(known().awaySince(), m, where(m) != Pods.HERE);
    }

    /**
     * Returns for how long the operator has had nothing to do for any pod of the maintenance. The result is zero while
     * a pod still has to be moved to another worker, unless the maintenance is stalled and needs a person.
     */
    private Duration quiet(MaintenanceRequest m) {
        boolean rests = ofPods(m).stream()
                .allMatch(own -> where(own) != Pods.HERE
                        || own.stage().held()
                        || own.stage().settled());
        boolean moves = m.isOfWorker() && ofPods(m).stream().anyMatch(own -> own.scope() == MaintenanceScope.MOVE);
        return lasts(
                known().quietSince(),
                m,
                rests && (!moves || m.stage().stalled()) && ofPods(m).stream().anyMatch(MaintenanceRequest::hasBegun));
    }

    /**
     * Returns for how long a condition has been true for this maintenance, or zero if it is false now.
     *
     * @param since when the condition became true, by the UID of the maintenance. This method updates the map
     * @param holds whether the condition is true now
     */
    private Duration lasts(Map<String, Instant> since, MaintenanceRequest m, boolean holds) {
        if (!holds) {
            since.remove(m.uid());
        }
        return holds ? since(since.computeIfAbsent(m.uid(), uid -> now)) : Duration.ZERO;
    }

    private Duration since(Instant then) {
        return Duration.between(then, now);
    }
}
