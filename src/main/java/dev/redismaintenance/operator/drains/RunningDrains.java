package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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

    /** Notes since when pods are away, and tells the maintenances of the namespace which pods they need not wait for any more. */
    void remember() {
        List<NodeMaintenance> automatic = all.stream().filter(Automatic::is).toList();
        Set<String> uids = automatic.stream().map(RunningDrains::uid).collect(Collectors.toSet());
        known().keep(uids);
        known().setWithoutTurn(automatic.stream()
                .filter(m -> !Intent.hasNodeName(m) && Intent.wants(m))
                .filter(m -> (!where(m).areAwaited(away(m))
                                && Intent.wants(Children.owner(m, all).orElse(m)))
                        || failsElsewhere(m))
                .map(RunningDrains::uid)
                .collect(Collectors.toSet()));
    }

    DrainPlanner.Running of(NodeMaintenance m, String lapsed) {
        DrainPlanner.Pods where = where(m);
        List<DrainPlanner.PodTurn> turns = turns(m);
        // one pod that has left is progress, even if others remain
        if (where != DrainPlanner.Pods.HERE
                || turns.stream().anyMatch(turn -> turn.where() != DrainPlanner.Pods.HERE)) {
            known().fruitlessTurns().remove(target(m));
        }
        return new DrainPlanner.Running(
                m.getMetadata().getName(),
                target(m),
                quiet(m),
                since(known().lastRequest().getOrDefault(uid(m), now)),
                where,
                away(m),
                m.getMetadata().getDeletionTimestamp() != null,
                known().fruitlessTurns().getOrDefault(target(m), 0),
                lapsed,
                turns,
                awaitingReplica(m));
    }

    private Set<ClusterId> awaitingReplica(NodeMaintenance besides) {
        return all.stream()
                .filter(m -> ProgressReader.holds(m) && ProgressReader.stalledBy(m, Reason.ReplicaAway))
                .filter(m -> !uid(m).equals(uid(besides)) && !Children.ownedBy(m, besides))
                .flatMap(m -> clustersOf(target(m)).stream())
                .collect(Collectors.toSet());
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
                .filter(pod -> target instanceof DrainTarget.Pod
                        ? pod.name().equals(target.name())
                        : pod.kubernetesNode().equals(Optional.of(target.name())));
    }

    private List<DrainPlanner.PodTurn> turns(NodeMaintenance m) {
        List<DrainPlanner.PodTurn> turns = new ArrayList<>();
        for (NodeMaintenance own : ofPods(m)) {
            DrainPlanner.Pods where = where(own);
            boolean waits =
                    where == DrainPlanner.Pods.HERE && ProgressReader.of(own).held();
            boolean begun = Intent.wants(own) && ProgressReader.hasBegun(own);
            namespace
                    .clusterOf(own)
                    .ifPresent(c -> turns.add(new DrainPlanner.PodTurn(
                            own.getMetadata().getName(), c.id(), waits, begun, where, isOrdinary(own))));
        }
        pending(m)
                .flatMap(pod -> namespace.clusters().ofPod(pod).stream())
                .forEach(c -> turns.add(new DrainPlanner.PodTurn(
                        m.getMetadata().getName(),
                        c.id(),
                        ProgressReader.of(m).held(),
                        false,
                        DrainPlanner.Pods.HERE,
                        false)));
        return turns;
    }

    private boolean isOrdinary(NodeMaintenance own) {
        return !copiesData(own)
                && podOf(own)
                        .filter(pod -> pod.name().equals(own.getSpec().getPodName()))
                        .isPresent();
    }

    /** Returns whether all that is left of a worker's maintenance is the way home of its pods, and roles that wait for other pods. */
    boolean onlyRemembersHomes(NodeMaintenance m) {
        return !ofPods(m).isEmpty()
                && ofPods(m).stream()
                        .allMatch(own ->
                                where(own) != DrainPlanner.Pods.HERE || ProgressReader.of(own) == Stage.POSTPONED);
    }

    /** Returns whether a pod will not return, so that its maintenance has to be ended. */
    boolean hasLostPod(NodeMaintenance m) {
        return Set.of(DrainPlanner.Pods.SCALED_AWAY, DrainPlanner.Pods.DELETED).contains(where(m))
                || ofPods(m).stream().anyMatch(own -> where(own) == DrainPlanner.Pods.SCALED_AWAY);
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

    DrainPlanner.Pods where(NodeMaintenance m) {
        DrainPlanner.Pods where = Automatic.ofSinglePod(m) ? whereOne(m) : whereAll(m);
        if (where != DrainPlanner.Pods.UNPLACED) {
            return where;
        }
        if (awaitsOnly(m, scaledAway)) {
            return DrainPlanner.Pods.SCALED_AWAY;
        }
        return awaitsOnly(m, lacksStatefulSet.and(this::hadNoOtherOwner)) ? DrainPlanner.Pods.DELETED : where;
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
    private DrainPlanner.Pods whereOne(NodeMaintenance m) {
        Optional<PodFacts> pod = podOf(m);
        if (pod.isPresent() && pod.map(PodFacts::uid).equals(Automatic.podUid(m))) {
            return DrainPlanner.Pods.HERE;
        }
        return pod.filter(this::arrived).isPresent() ? DrainPlanner.Pods.ELSEWHERE : DrainPlanner.Pods.UNPLACED;
    }

    private Optional<PodFacts> podOf(NodeMaintenance m) {
        return Children.podOf(m.getMetadata().getName(), m.getSpec().getPodName(), pods);
    }

    /** @param m the maintenance of a worker, or of one of its pods */
    private DrainPlanner.Pods whereAll(NodeMaintenance m) {
        List<Optional<PodFacts>> found = Stream.concat(
                        ofPods(m).stream().map(this::podOf), pending(m).map(pod -> Children.podOf(null, pod, pods)))
                .toList();
        Optional<String> machine =
                Optional.ofNullable(Children.owner(m, all).orElse(m).getSpec().getNodeName());
        List<Optional<String>> workers =
                found.stream().map(pod -> pod.flatMap(PodFacts::kubernetesNode)).toList();
        if (found.isEmpty() || machine.isEmpty() || workers.contains(machine)) {
            return DrainPlanner.Pods.HERE;
        }
        if (workers.contains(Optional.<String>empty())) {
            return DrainPlanner.Pods.UNPLACED;
        }
        return found.stream().flatMap(Optional::stream).allMatch(this::arrived)
                ? DrainPlanner.Pods.ELSEWHERE
                : DrainPlanner.Pods.ARRIVING;
    }

    /** A pod that was down when its maintenance began may never be ready on another worker. */
    private boolean arrived(PodFacts pod) {
        return pod.ready()
                || placements().anyMatch(p -> p.wasDown() && p.podName().equals(pod.name()));
    }

    /** No wait makes such a pod a copy again: it was down before, or its status says that it does not start. */
    private boolean failsElsewhere(NodeMaintenance m) {
        return where(m) != DrainPlanner.Pods.HERE
                && podOf(m).filter(pod -> !pod.ready() && pod.kubernetesNode().isPresent())
                        .filter(pod -> arrived(pod) || pod.reach().standstill().isPresent())
                        .isPresent();
    }

    private Duration away(NodeMaintenance m) {
        return lasts(known().awaySince(), m, where(m) != DrainPlanner.Pods.HERE);
    }

    /** A pod that has to move first is at work until its eviction, unless that has stalled. */
    private Duration quiet(NodeMaintenance m) {
        boolean rests = ofPods(m).stream()
                .allMatch(own -> where(own) != DrainPlanner.Pods.HERE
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
