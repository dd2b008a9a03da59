package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.observe.PodRecords;
import dev.redismaintenance.operator.observe.RequestOrder;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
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
        List<NodeMaintenance> all,
        List<PodFacts> pods,
        List<Snapshot> snapshots,
        Predicate<String> scaledAway,
        Predicate<String> lacksStatefulSet,
        NamespaceMemory namespace,
        Instant now) {

    /** Returns whether the maintenance is one that {@link DrainLoop} begins and ends. Those of a worker's pods follow their owner. */
    static boolean takesTurns(NodeMaintenance m) {
        return Automatic.ofSinglePod(m) || (Automatic.is(m) && Intent.hasNodeName(m));
    }

    static DrainTarget target(NodeMaintenance m) {
        return Intent.hasNodeName(m)
                ? new DrainTarget.Worker(m.getSpec().getNodeName())
                : new DrainTarget.Pod(m.getSpec().getPodName());
    }

    DrainMemory known() {
        return namespace.drains();
    }

    /** Tells the passes of the namespace what is asked for, and where the pods are. */
    void publish(Map<DrainTarget, Signal> signals, List<NodeMaintenance> current) {
        List<NodeMaintenance> automatic = all.stream().filter(Automatic::is).toList();
        known().keep(automatic.stream().map(RunningDrains::uid).collect(Collectors.toSet()));
        Map<String, Whereabouts> whereabouts = automatic.stream()
                .filter(m -> !Intent.hasNodeName(m))
                .collect(Collectors.toMap(
                        RunningDrains::uid, m -> new Whereabouts(where(m), away(m), failsElsewhere(m))));
        Map<DrainTarget, Demand> demands = new HashMap<>();
        signals.forEach((target, signal) -> demands.put(target, new Demand(signal, Duration.ZERO, Duration.ZERO, 0)));
        for (NodeMaintenance m : current) {
            known().lastTurn().put(target(m), now);
            // one pod that has left is progress, even if others remain
            if (ofPods(m).stream().anyMatch(own -> where(own) != Pods.HERE)) {
                known().fruitlessTurns().remove(target(m));
            }
            Duration silence = since(known().lastRequest().getOrDefault(uid(m), now));
            int fruitless = known().fruitlessTurns().getOrDefault(target(m), 0);
            demands.computeIfPresent(
                    target(m), (target, demand) -> new Demand(demand.signal(), quiet(m), silence, fruitless));
        }
        known().setActivity(new DrainActivity(demands, whereabouts));
    }

    /** Adds the ends that the order of each cluster demands. A maintenance that ends anyway need not give way. */
    List<DrainAction> withThoseGivingWay(List<DrainAction> planned) {
        List<MaintenanceRequest> requests = MaintenanceRequest.of(all);
        Map<String, PodFacts> byName = pods.stream().collect(Collectors.toMap(PodFacts::name, pod -> pod));
        PodRecords records = new PodRecords(requests, snapshots, byName);
        Map<ClusterMemory, List<MaintenanceRequest>> byCluster = new LinkedHashMap<>();
        requests.stream()
                .flatMap(m -> m.isOfWorker() ? m.pending(requests).stream() : Stream.of(m))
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

    DrainPlanner.Running of(NodeMaintenance m, String lapsed) {
        List<String> removed = ofPods(m).stream()
                .filter(own -> where(own) == Pods.SCALED_AWAY)
                .map(own -> own.getMetadata().getName())
                .toList();
        return new DrainPlanner.Running(
                m.getMetadata().getName(), target(m), where(m), away(m), m.isMarkedForDeletion(), lapsed, removed);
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
    boolean onlyRemembersHomes(NodeMaintenance m) {
        return !ofPods(m).isEmpty()
                && ofPods(m).stream()
                        .allMatch(own -> where(own) != Pods.HERE || ProgressReader.of(own) == Stage.POSTPONED);
    }

    /** Returns whether a pod will not return, so that its maintenance has to be ended. */
    boolean hasLostPod(NodeMaintenance m) {
        return Set.of(Pods.SCALED_AWAY, Pods.DELETED).contains(where(m))
                || ofPods(m).stream().anyMatch(own -> where(own) == Pods.SCALED_AWAY);
    }

    private List<NodeMaintenance> ofPods(NodeMaintenance m) {
        return Intent.hasNodeName(m) ? Children.of(m, all) : List.of(m);
    }

    /** Returns the pods of a worker that have no NodeMaintenance yet. */
    private Stream<String> pending(NodeMaintenance m) {
        return ProgressReader.record(m).pending().stream()
                .filter(pod -> ofPods(m).stream()
                        .noneMatch(own -> own.getSpec().getPodName().equals(pod)));
    }

    Pods where(NodeMaintenance m) {
        Pods where = Automatic.ofSinglePod(m) ? whereOne(m) : whereAll(m);
        if (where != Pods.UNPLACED) {
            return where;
        }
        if (awaitsOnly(m, scaledAway)) {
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
    boolean hasBegun(NodeMaintenance m) {
        return ofPods(m).stream()
                .anyMatch(own ->
                        ProgressReader.hasBegun(own) || snapshots.stream().anyMatch(s -> s.isFor(uid(own))));
    }

    /** Returns whether the maintenance moves slots or copies a shard to a spare, or has done so. */
    boolean copiesData(NodeMaintenance m) {
        Set<String> uids = ofPods(m).stream().map(RunningDrains::uid).collect(Collectors.toSet());
        return snapshots.stream()
                .filter(s -> s.requests().stream().anyMatch(entry -> uids.contains(entry.uid())))
                .anyMatch(s -> !s.transfers().isEmpty() || !s.loans().isEmpty());
    }

    private boolean awaitsOnly(NodeMaintenance m, Predicate<String> gone) {
        List<String> names = Stream.concat(
                        ofPods(m).stream().map(own -> own.getSpec().getPodName()), pending(m))
                .toList();
        boolean endsAnyway = m.getSpec().isSkipShardsRestore() && !Intent.wants(m);
        return !endsAnyway
                && names.stream().allMatch(gone)
                && pods.stream().noneMatch(pod -> names.contains(pod.name()));
    }

    /** A successor that does not become ready holds up nobody for long: the safety checks of the next maintenance count it as down. */
    private Pods whereOne(NodeMaintenance m) {
        Optional<PodFacts> pod = podOf(m);
        if (pod.isPresent() && pod.map(PodFacts::uid).equals(Automatic.podUid(m))) {
            return Pods.HERE;
        }
        return pod.filter(this::arrived).isPresent() ? Pods.ELSEWHERE : Pods.UNPLACED;
    }

    private Optional<PodFacts> podOf(NodeMaintenance m) {
        return Children.podOf(m.getMetadata().getName(), m.getSpec().getPodName(), pods);
    }

    /** @param m the maintenance of a worker, or of one of its pods */
    private Pods whereAll(NodeMaintenance m) {
        List<Optional<PodFacts>> found = Stream.concat(
                        ofPods(m).stream().map(this::podOf), pending(m).map(pod -> Children.podOf(null, pod, pods)))
                .toList();
        Optional<String> machine =
                Optional.ofNullable(Children.owner(m, all).orElse(m).getSpec().getNodeName());
        List<Optional<String>> workers =
                found.stream().map(pod -> pod.flatMap(PodFacts::kubernetesNode)).toList();
        if (found.isEmpty() || machine.isEmpty() || workers.contains(machine)) {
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
    private boolean failsElsewhere(NodeMaintenance m) {
        return where(m) != Pods.HERE
                && podOf(m).filter(pod -> !pod.ready() && pod.kubernetesNode().isPresent())
                        .filter(pod -> arrived(pod) || pod.reach().standstill().isPresent())
                        .isPresent();
    }

    private Duration away(NodeMaintenance m) {
        return lasts(known().awaySince(), m, where(m) != Pods.HERE);
    }

    /** A pod that has to move first is at work until its eviction, unless that has stalled. */
    private Duration quiet(NodeMaintenance m) {
        boolean rests = ofPods(m).stream()
                .allMatch(own -> where(own) != Pods.HERE
                        || ProgressReader.of(own).held()
                        || ProgressReader.of(own).settled());
        boolean moves = Intent.hasNodeName(m) && ofPods(m).stream().anyMatch(own -> Children.scope(own) == Scope.MOVE);
        return lasts(
                known().quietSince(),
                m,
                rests
                        && (!moves || ProgressReader.of(m).stalled())
                        && ofPods(m).stream().anyMatch(ProgressReader::hasBegun));
    }

    /** Returns for how long a fact has held for this maintenance, and zero if it does not hold. */
    private Duration lasts(Map<String, Instant> since, NodeMaintenance m, boolean holds) {
        if (!holds) {
            since.remove(uid(m));
        }
        return holds ? since(since.computeIfAbsent(uid(m), uid -> now)) : Duration.ZERO;
    }

    private Duration since(Instant then) {
        return Duration.between(then, now);
    }

    private static String uid(NodeMaintenance m) {
        return m.getMetadata().getUid();
    }
}
