package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.observe.PodRecords;
import dev.redismaintenance.operator.observe.RequestOrder;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainActivity.Demand;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainActivity.Whereabouts;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Stage;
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

/**
 * Observes how far each automatic maintenance of a namespace is.
 */
record RunningDrains(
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

    /** Tells the passes of the namespace what is asked for, and where the pods are. */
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
            // one pod that has left is progress, even if others remain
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

    /** Adds the ends that the order of each cluster demands. A maintenance that ends anyway need not give way. */
    List<DrainAction> withThoseGivingWay(List<DrainAction> planned) {
        Map<String, PodFacts> byName = pods.stream().collect(Collectors.toMap(PodFacts::name, pod -> pod));
        PodRecords records = new PodRecords(all, snapshots, byName);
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
            new RequestOrder(cluster, records, byName, known().activity())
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

    /** Returns whether all that is left of a worker's maintenance is the way home of its pods, and roles that wait for other pods. */
    boolean onlyRemembersHomes(MaintenanceRequest m) {
        return !ofPods(m).isEmpty()
                && ofPods(m).stream().allMatch(own -> where(own) != Pods.HERE || own.stage() == Stage.POSTPONED);
    }

    /** Returns whether a pod will not return, so that its maintenance has to be ended. */
    boolean hasLostPod(MaintenanceRequest m) {
        return Set.of(Pods.SCALED_AWAY, Pods.DELETED).contains(where(m))
                || ofPods(m).stream().anyMatch(own -> where(own) == Pods.SCALED_AWAY);
    }

    private List<MaintenanceRequest> ofPods(MaintenanceRequest m) {
        return m.isOfWorker() ? m.parts(all) : List.of(m);
    }

    /** Also returns the pods of a worker that have no NodeMaintenance yet. */
    private Stream<MaintenanceRequest> withPending(MaintenanceRequest m) {
        return Stream.concat(ofPods(m).stream(), m.pending(all).stream());
    }

    Pods where(MaintenanceRequest m) {
        Pods where = m.isOfSinglePod() ? whereOne(m) : whereAll(m);
        if (where != Pods.UNPLACED) {
            return where;
        }
        boolean scaleDown = m.requestedBy().equals(Optional.of(LeaveRequest.Kind.ScaleDown));
        if (awaitsOnly(m, scaledAway.or(pod -> scaleDown))) {
            return Pods.SCALED_AWAY;
        }
        return awaitsOnly(m, lacksStatefulSet.and(this::hadNoOtherOwner)) ? Pods.DELETED : where;
    }

    /** A snapshot names the controller of its pod, unless that is a StatefulSet. */
    private boolean hadNoOtherOwner(String pod) {
        return placements()
                .noneMatch(p -> p.podName().equals(pod) && p.controller().isPresent());
    }

    private Stream<Placement> placements() {
        return snapshots.stream().flatMap(snapshot -> snapshot.placement().stream());
    }

    /** Returns whether one of the maintenance's pods has a snapshot. */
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

    /** A successor that does not become ready holds up nobody for long: the safety checks of the next maintenance count it as down. */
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

    /** @param m the maintenance of a worker, or of one of its pods */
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

    /** A pod that was down when its maintenance began may never be ready on another worker. */
    private boolean arrived(PodFacts pod) {
        return pod.ready()
                || placements().anyMatch(p -> p.wasDown() && p.podName().equals(pod.name()));
    }

    /** No wait makes such a pod a copy again: it was down before, or its status says that it does not start. */
    private boolean failsElsewhere(MaintenanceRequest m) {
        return where(m) != Pods.HERE
                && podOf(m).filter(pod -> !pod.ready() && pod.kubernetesNode().isPresent())
                        .filter(pod -> arrived(pod) || pod.reach().standstill().isPresent())
                        .isPresent();
    }

    private Duration away(MaintenanceRequest m) {
        return lasts(known().awaySince(), m, where(m) != Pods.HERE);
    }

    /** A pod that has to move first is at work until its eviction, unless that has stalled. */
    private Duration quiet(MaintenanceRequest m) {
        boolean rests = ofPods(m).stream()
                .allMatch(own -> where(own) != Pods.HERE
                        || own.stage().held()
                        || own.stage().settled());
        boolean moves = m.isOfWorker() && ofPods(m).stream().anyMatch(own -> own.scope() == Scope.MOVE);
        return lasts(
                known().quietSince(),
                m,
                rests && (!moves || m.stage().stalled()) && ofPods(m).stream().anyMatch(MaintenanceRequest::hasBegun));
    }

    /** Returns for how long a fact has held for this maintenance, and zero if it does not hold. */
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
