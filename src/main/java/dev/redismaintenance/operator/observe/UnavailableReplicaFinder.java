package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.gate.UnavailableReplica;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.ShardCopies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the replicas that cannot take over from a primary at present, because another maintenance or a drain keeps them
 * out of service. The primary's maintenance can then wait for them. A replica that was already down before its own
 * maintenance is left out, because the end of that maintenance would not bring it back.
 *
 * @param snapshots the roles and slots that the maintenances of other pods recorded at their start
 */
record UnavailableReplicaFinder(
        Kubernetes kubernetes, MaintenanceRequest self, Map<String, PodFacts> pods, List<Placement> snapshots) {

    Situation addTo(Situation s) throws KubernetesException {
        Optional<Member> primary = s.target().filter(node -> node.voter() && self.wants());
        List<UnavailableReplica> away = new ArrayList<>();
        for (Member replica : primary.map(p -> ShardCopies.of(s.view(), p)).orElse(List.of())) {
            if (s.isRemoved(replica.id()) || isStillDown(replica) || isOfAnotherShard(s, replica)) {
                continue;
            }
            if (stopsWithPrimary(s, replica)) {
                // Waiting can still help if this replica is restarting, because its new pod may land on another worker.
                besidePrimary(s, replica).or(() -> restarting(s, replica)).ifPresent(away::add);
            } else {
                Optional<UnavailableReplica> found = inMaintenance(s, replica);
                (found.isPresent() ? found : unscheduled(s, replica))
                        .or(() -> restarting(s, replica))
                        .ifPresent(away::add);
            }
        }
        primary.stream().flatMap(p -> rejoining(s, p)).forEach(away::add);
        primary.stream().flatMap(p -> borrowed(s, p)).forEach(away::add);
        return s.with(s.others().withAway(away));
    }

    /**
     * Returns the former members of the primary's shard that have lost their files and are in no shard now. Each
     * becomes a replica again when its own maintenance restores it. Until then, only the roles that this maintenance
     * recorded at its start show the node's shard.
     */
    private Stream<UnavailableReplica> rejoining(Situation s, Member primary) {
        return snapshots.stream()
                .filter(p -> !p.wasDown()
                        && !s.isRemoved(p.node())
                        && p.positions().containsKey(primary.id())
                        && p.shardSlots(p.node()).equals(primary.slots()))
                .filter(p -> s.view()
                        .member(p.node())
                        .filter(m -> ShardCopies.hasNoShard(s.view(), m))
                        .isPresent())
                .filter(p -> ShardCopies.of(s.view(), primary).stream().noneMatch(m -> m.id().equals(p.node())))
                .flatMap(p -> s.peers().stream()
                        .filter(peer -> peer.podName().equals(p.podName()) && !peer.is(Peer.Is.SIBLING))
                        .filter(peer -> peer.released() || !peer.settled())
                        .map(peer -> new UnavailableReplica(
                                p.node(),
                                p.podName(),
                                "is detached from its shard until NodeMaintenance " + peer.name() + " has restored it",
                                "Let that maintenance end first",
                                false)));
    }

    /**
     * Returns the replicas of the primary that another maintenance has temporarily attached to another shard. That
     * maintenance is ending, so they are back soon. Only the roles that it recorded at its start show their own shard.
     */
    private Stream<UnavailableReplica> borrowed(Situation s, Member primary) {
        return s.peers().stream()
                .filter(peer -> peer.begun() && !peer.wants() && !peer.settled())
                .flatMap(peer -> snapshots.stream()
                        .filter(p -> p.podName().equals(peer.podName()))
                        .flatMap(p -> s.lent().stream()
                                .sorted()
                                .filter(id -> p.shardSlots(id).equals(primary.slots())))
                        .flatMap(id -> s.view().member(id).stream())
                        .filter(node ->
                                node.available() && !node.id().equals(primary.id()) && !node.replicaOf(primary.id()))
                        .map(node -> new UnavailableReplica(
                                node.id(),
                                node.name(),
                                "returns from another shard",
                                "Wait until NodeMaintenance " + peer.name() + " has ended",
                                true)));
    }

    /**
     * Returns whether the replica was down before its maintenance began, and is still down although its pod has a
     * worker. Waiting for such a replica is pointless. The result is false for an unscheduled pod, which may work once
     * it starts on another worker or from a new pod template.
     */
    private boolean isStillDown(Member replica) {
        return !replica.reachable()
                && snapshotOf(replica)
                        .filter(Placement::wasDown)
                        .map(p -> pods.get(p.podName()))
                        .flatMap(PodFacts::kubernetesNode)
                        .isPresent();
    }

    /**
     * Returns whether the node belonged to another shard than the primary's when the node's maintenance began. The
     * roles recorded at that time are used because the servers may no longer know the shard of a node that is down.
     */
    private boolean isOfAnotherShard(Situation s, Member node) {
        Member primary = s.target().orElseThrow();
        return !node.replicaOf(primary.id())
                && snapshotOf(node)
                        .map(p -> p.shardSlots(p.node()))
                        .filter(shard -> !shard.isEmpty() && !shard.intersects(primary.slots()))
                        .isPresent();
    }

    private Optional<Placement> snapshotOf(Member node) {
        return snapshots.stream().filter(p -> p.node().equals(node.id())).findFirst();
    }

    /**
     * Returns whether the replica goes out of service together with the primary. If the primary waited for such a
     * replica to return, the primary would wait for the end of its own maintenance.
     */
    private boolean stopsWithPrimary(Situation s, Member replica) {
        return (self.scope() != MaintenanceScope.MOVE && s.machineOfTarget().contains(replica.id()))
                || peersOf(s, replica).anyMatch(peer -> peer.is(Peer.Is.SIBLING) && !peer.is(Peer.Is.AWAY));
    }

    /**
     * Returns the replica if it is needed for the handover but runs on the primary's worker. A person has to move this
     * replica to another worker, because the maintenance of a single pod moves no other pod.
     */
    private Optional<UnavailableReplica> besidePrimary(Situation s, Member replica) throws KubernetesException {
        Member primary = s.target().orElseThrow();
        boolean needed = self.scope() == MaintenanceScope.MACHINE
                && replica.available()
                && replica.onMachineOf(primary)
                && !ShardCopies.worksElsewhere(s.view(), primary);
        if (!needed || !EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), replica.name())) {
            return Optional.empty();
        }
        String worker = replica.machine().orElseThrow();
        return Optional.of(new UnavailableReplica(
                replica.id(),
                replica.name(),
                "shares worker " + worker + " with it",
                "Move that pod to another worker, or use a NodeMaintenance with nodeName: " + worker
                        + ", which does that first",
                false));
    }

    private static Stream<Peer> peersOf(Situation s, Member replica) {
        return s.peers().stream().filter(peer -> peer.node().equals(Optional.of(replica.id())));
    }

    /**
     * Returns the name of the replica's pod. A pod that is not scheduled has no address that the servers could report,
     * so its name is taken from its maintenance.
     */
    private static Optional<String> podName(Situation s, Member replica) {
        return replica.pod()
                .map(PodFacts::name)
                .or(() -> peersOf(s, replica).map(Peer::podName).findFirst());
    }

    private Optional<UnavailableReplica> inMaintenance(Situation s, Member replica) {
        return podName(s, replica)
                .flatMap(pod -> s.peers().stream()
                        .filter(peer -> (peer.wants() || (peer.begun() && peer.settled()))
                                && !peer.is(Peer.Is.SIBLING)
                                && keepsAway(peer, replica, pod))
                        .min(Comparator.comparing(peer -> !peer.podName().equals(pod)))
                        .map(peer -> new UnavailableReplica(
                                replica.id(),
                                pod,
                                "is out of service for NodeMaintenance " + peer.name(),
                                peer.machine()
                                        .filter(worker -> peer.wants() && !peer.is(Peer.Is.ALONE))
                                        .map(worker -> "End the maintenance or drain of worker " + worker + " first")
                                        .orElse("Let that maintenance end first"),
                                false)));
    }

    private boolean keepsAway(Peer peer, Member replica, String name) {
        Optional<PodFacts> pod = Optional.ofNullable(pods.get(name));
        Optional<String> worker = pod.flatMap(PodFacts::kubernetesNode);
        boolean own = peer.podName().equals(name) && !peer.is(Peer.Is.AWAY) && !peer.is(Peer.Is.HOMEWARD);
        boolean closed =
                own && replica.reachable() && pod.filter(PodFacts::closed).isPresent();
        boolean onReleasedWorker = worker.isEmpty() ? own : worker.equals(peer.machine());
        return closed || (peer.released() && !peer.is(Peer.Is.ALONE) && onReleasedWorker);
    }

    /**
     * Returns the replica if its pod is restarting. This applies only to manual maintenances, because an automatic
     * maintenance already waits a limited time for every absent replica ({@link AbsentServerObserver}).
     */
    private Optional<UnavailableReplica> restarting(Situation s, Member replica) {
        Stream<PodFacts> maintained = peersOf(s, replica)
                .filter(Peer::begun)
                .flatMap(peer -> Optional.ofNullable(pods.get(peer.podName())).stream());
        // For a replica without a maintenance, the operator expects a restart only if the pod was recreated. A server
        // that has crashed in its old pod may never return.
        Stream<PodFacts> deleted =
                successors(s, replica).filter(pod -> replica.pod().isEmpty() && !pod.terminating());
        return Stream.concat(maintained, deleted)
                .filter(pod -> !self.automatic())
                .filter(pod -> pod.terminating()
                        || (!pod.running() && pod.reach().standstill().isEmpty()))
                .findFirst()
                .map(pod -> new UnavailableReplica(
                        replica.id(), pod.name(), "is restarting", "Wait until it is back", true));
    }

    /** Returns the pods that may have replaced the pod of a replica that does not answer. */
    private Stream<PodFacts> successors(Situation s, Member replica) {
        Set<Reach.Controller> controllers = s.view().all().stream()
                .flatMap(m -> m.pod().flatMap(pod -> pod.reach().controller()).stream())
                .collect(Collectors.toSet());
        Predicate<PodFacts> unknown =
                pod -> pod.reach().controller().filter(controllers::contains).isPresent()
                        && s.peers().stream().noneMatch(peer -> peer.podName().equals(pod.name()));
        Optional<String> name = podName(s, replica);
        return pods.values().stream()
                .filter(pod -> !replica.reachable())
                .filter(pod -> name.map(pod.name()::equals).orElseGet(() -> unknown.test(pod)));
    }

    /**
     * Returns the replica if its pod is pending until a cordoned worker is back. A drain can leave a pod pending
     * without any maintenance, for example if the operator was down during the drain.
     */
    private Optional<UnavailableReplica> unscheduled(Situation s, Member replica) throws KubernetesException {
        Optional<PodFacts> pending = successors(s, replica)
                .filter(pod -> pod.kubernetesNode().isEmpty())
                .findFirst();
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        return awaitedWorkers(pending.get()).stream()
                .filter(worker -> !awaitsReplicaToo(s.view(), worker))
                .findFirst()
                .map(worker -> new UnavailableReplica(
                        replica.id(),
                        pending.get().name(),
                        "is pending until worker " + worker + " is back",
                        "When that worker is ready: kubectl uncordon " + ShellText.quote(worker),
                        false));
    }

    /**
     * Returns whether the worker has a primary without a working replica on another worker. The operator may be holding
     * the drain of that worker for this reason. Waiting for the worker to return could then be a deadlock: each of two
     * drains would wait for the other to end.
     */
    private static boolean awaitsReplicaToo(ClusterView view, String worker) {
        return view.voters()
                .anyMatch(primary ->
                        primary.machine().equals(Optional.of(worker)) && !ShardCopies.worksElsewhere(view, primary));
    }

    /**
     * Returns the workers that the pending pod waits for. The list is empty if the operator has no permission to read
     * Nodes, so the replica then looks like a broken replica.
     */
    private List<String> awaitedWorkers(PodFacts pod) throws KubernetesException {
        try {
            return kubernetes.awaitedWorkers(self.namespace(), pod.name());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return List.of();
        }
    }
}
