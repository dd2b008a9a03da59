package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.AwayReplica;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Scope;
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
 * Finds the replicas of a maintenance's primary that another maintenance or a drain keeps away. A replica that has been down on its worker
 * since before its own maintenance is not among them, because it would not return when that ends.
 *
 * @param snapshots those of the other pods
 */
record AwayReplicaSurvey(
        Kubernetes kubernetes, MaintenanceRequest self, Map<String, PodFacts> pods, List<Placement> snapshots) {

    Situation addTo(Situation s) throws KubernetesException {
        Optional<Member> primary = s.target().filter(node -> node.voter() && self.wants());
        List<AwayReplica> away = new ArrayList<>();
        for (Member replica : primary.map(p -> ShardCopies.of(s.view(), p)).orElse(List.of())) {
            if (isStillDown(replica) || isOfAnotherShard(s, replica)) {
                continue;
            }
            if (leavesWithPrimary(s, replica)) {
                // its successor may start on another worker
                besidePrimary(s, replica).or(() -> restarting(s, replica)).ifPresent(away::add);
            } else {
                Optional<AwayReplica> found = inMaintenance(s, replica);
                (found.isPresent() ? found : unscheduled(s, replica))
                        .or(() -> restarting(s, replica))
                        .ifPresent(away::add);
            }
        }
        primary.stream().flatMap(p -> rejoining(s, p)).forEach(away::add);
        primary.stream().flatMap(p -> borrowed(s, p)).forEach(away::add);
        return s.with(s.others().withAway(away));
    }

    /** A pod that has lost its files is no replica until its maintenance has attached it. Only its snapshot names its shard. */
    private Stream<AwayReplica> rejoining(Situation s, Member primary) {
        return snapshots.stream()
                .filter(p -> !p.wasDown()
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
                        .map(peer -> new AwayReplica(
                                p.node(),
                                p.podName(),
                                "is detached from its shard until NodeMaintenance " + peer.name() + " has restored it",
                                "Let that maintenance end first",
                                false)));
    }

    /** A replica that another maintenance has borrowed is back soon if that maintenance is ending. Only its snapshot names the shard. */
    private Stream<AwayReplica> borrowed(Situation s, Member primary) {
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
                        .map(node -> new AwayReplica(
                                node.id(),
                                node.name(),
                                "returns from another shard",
                                "Wait until NodeMaintenance " + peer.name() + " has ended",
                                true)));
    }

    /** A pod that has been replaced may start after all, because its worker or its template was the cause. */
    private boolean isStillDown(Member replica) {
        return !replica.reachable()
                && snapshotOf(replica)
                        .filter(Placement::wasDown)
                        .map(p -> pods.get(p.podName()))
                        .flatMap(PodFacts::kubernetesNode)
                        .isPresent();
    }

    /** The snapshot of a silent node knows its shard when the servers no longer do. */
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

    /** A primary that waited for such a replica would wait for the end of its own maintenance. */
    private boolean leavesWithPrimary(Situation s, Member replica) {
        return (self.scope() != Scope.MOVE && s.machineOfTarget().contains(replica.id()))
                || peersOf(s, replica).anyMatch(peer -> peer.is(Peer.Is.SIBLING) && !peer.is(Peer.Is.AWAY));
    }

    /** The maintenance of a single pod moves no other pod, so a person has to bring this replica to another worker. */
    private Optional<AwayReplica> besidePrimary(Situation s, Member replica) throws KubernetesException {
        Member primary = s.target().orElseThrow();
        boolean needed = self.scope() == Scope.MACHINE
                && replica.available()
                && replica.onMachineOf(primary)
                && !ShardCopies.worksElsewhere(s.view(), primary);
        if (!needed || !EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), replica.name())) {
            return Optional.empty();
        }
        String worker = replica.machine().orElseThrow();
        return Optional.of(new AwayReplica(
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

    /** No server knows the address of a pod that runs nowhere, but its maintenance knows its name. */
    private static Optional<String> podName(Situation s, Member replica) {
        return replica.pod()
                .map(PodFacts::name)
                .or(() -> peersOf(s, replica).map(Peer::podName).findFirst());
    }

    private Optional<AwayReplica> inMaintenance(Situation s, Member replica) {
        return podName(s, replica)
                .flatMap(pod -> s.peers().stream()
                        .filter(peer -> (peer.wants() || (peer.begun() && peer.settled()))
                                && !peer.is(Peer.Is.SIBLING)
                                && keepsAway(peer, replica, pod))
                        .min(Comparator.comparing(peer -> !peer.podName().equals(pod)))
                        .map(peer -> new AwayReplica(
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

    /** An automatic maintenance waits for every absent replica anyway, and for a limited time ({@link AutomaticSurvey}). */
    private Optional<AwayReplica> restarting(Situation s, Member replica) {
        Stream<PodFacts> maintained = peersOf(s, replica)
                .filter(Peer::begun)
                .flatMap(peer -> Optional.ofNullable(pods.get(peer.podName())).stream());
        // a server that crashes in its pod may never return, but a new pod is starting
        Stream<PodFacts> deleted =
                successors(s, replica).filter(pod -> replica.pod().isEmpty() && !pod.terminating());
        return Stream.concat(maintained, deleted)
                .filter(pod -> !self.automatic())
                .filter(pod -> pod.terminating()
                        || (!pod.running() && pod.reach().standstill().isEmpty()))
                .findFirst()
                .map(pod -> new AwayReplica(replica.id(), pod.name(), "is restarting", "Wait until it is back", true));
    }

    /** Returns the pods that may be the next pod of a silent replica. */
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

    /** A drain can leave a pod pending without a maintenance, as when the operator was down. */
    private Optional<AwayReplica> unscheduled(Situation s, Member replica) throws KubernetesException {
        Optional<PodFacts> pending = successors(s, replica)
                .filter(pod -> pod.kubernetesNode().isEmpty())
                .findFirst();
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        return awaitedWorkers(pending.get()).stream()
                .filter(worker -> !awaitsReplicaToo(s.view(), worker))
                .findFirst()
                .map(worker -> new AwayReplica(
                        replica.id(),
                        pending.get().name(),
                        "is pending until worker " + worker + " is back",
                        "When that worker is ready: kubectl uncordon " + ShellText.quote(worker) + " ",
                        false));
    }

    /** The drain of that worker may be held in the same way, and the two would wait for each other. It may also be the own worker. */
    private static boolean awaitsReplicaToo(ClusterView view, String worker) {
        return view.voters()
                .anyMatch(primary ->
                        primary.machine().equals(Optional.of(worker)) && !ShardCopies.worksElsewhere(view, primary));
    }

    /** An operator that may not read the workers cannot tell this replica from a broken one. */
    private List<String> awaitedWorkers(PodFacts pod) throws KubernetesException {
        try {
            return kubernetes.awaitedWorkers(self.namespace(), pod.name());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return List.of();
        }
    }
}
