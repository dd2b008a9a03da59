package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the next step of a maintenance has to wait for another maintenance of the same Redis cluster. It
 * waits only if the two conflict, and {@code MaintenanceOrder} has given the other maintenance priority.
 *
 * <p>Two maintenances conflict if they change the same shard, or if either of them moves slots. Maintenances of
 * different workers also conflict if losing all these workers at once would cost a shard or the majority of the
 * primaries. Two failovers at once need no rule here, because a pending failover already delays every step in its
 * cluster.
 */
final class ConflictingMaintenances {
    private final Question question;
    private final ClusterView view;

    private ConflictingMaintenances(Question question) {
        this.question = question;
        this.view = question.now();
    }

    /** Returns a message that names the maintenance to wait for, or empty if no other maintenance blocks the step. */
    static Optional<String> of(Question question) {
        return new ConflictingMaintenances(question).find();
    }

    private Optional<String> find() {
        List<Peer> peers = question.others().peers();
        Peer.Is beforeStart = peers.stream().anyMatch(p -> p.is(Peer.Is.SIBLING) && p.begun())
                ? Peer.Is.BEFORE_POD
                : Peer.Is.BEFORE_WORKER;
        List<Peer> first = peers.stream()
                .filter(p -> p.is(question.begun() ? Peer.Is.BEFORE_STEP : beforeStart))
                .toList();
        if (first.isEmpty()) {
            return Optional.empty();
        }
        List<Peer> ofOtherWorkers =
                first.stream().filter(p -> !p.is(Peer.Is.SIBLING)).toList();
        return combinedOutage(ofOtherWorkers).or(() -> {
            boolean movesSlots = !slotsOfVoters(view).equals(slotsOfVoters(question.after()));
            List<Peer> conflicting = first.stream()
                    .filter(p -> p.is(Peer.Is.EXCLUSIVE) || (!p.settled() && (movesSlots || sharesShard(p))))
                    .toList();
            return conflicting.isEmpty()
                    ? Optional.empty()
                    : Optional.of(goesFirst(conflicting) + ", because it changes this cluster too");
        });
    }

    /**
     * Returns whether the other maintenance ({@code peer}) affects a shard that this step changes, or takes down the
     * worker of this maintenance's Redis server. To be safe, also returns true if the other maintenance's server is
     * unknown.
     */
    private boolean sharesShard(Peer peer) {
        Optional<NodeId> own = question.moving().home();
        Set<NodeId> shards = Stream.concat(own.stream(), question.touched().stream())
                .map(this::shardOf)
                .collect(Collectors.toSet());
        boolean sameWorker = !peer.is(Peer.Is.SIBLING)
                && own.filter(id -> leavingWith(peer).anyMatch(id::equals)).isPresent();
        return sameWorker
                || peer.node().filter(id -> !shards.contains(shardOf(id))).isEmpty();
    }

    private NodeId shardOf(NodeId node) {
        return view.primaryOf(node).map(Member::id).orElse(node);
    }

    /**
     * Returns why this maintenance has to wait, if the Redis cluster would not survive losing its worker and the
     * workers of the other maintenances at the same time.
     */
    private Optional<String> combinedOutage(List<Peer> ofOtherWorkers) {
        if (ofOtherWorkers.isEmpty()) {
            return Optional.empty();
        }
        Set<NodeId> otherNodes =
                ofOtherWorkers.stream().flatMap(this::leavingWith).collect(Collectors.toSet());
        Set<NodeId> gone = new TreeSet<>(otherNodes);
        gone.addAll(question.away().leaving());
        question.moving().home().ifPresent(gone::add);
        return withoutCopy(gone, ofOtherWorkers).or(() -> withoutMajority(otherNodes, ofOtherWorkers));
    }

    private Optional<String> withoutCopy(Set<NodeId> gone, List<Peer> ofOtherWorkers) {
        Optional<NodeId> own = question.moving().home().map(this::shardOf);
        Optional<Member> lacking = gone.stream()
                .flatMap(id -> view.primaryOf(id).stream())
                .filter(primary -> primary.voter() && !keepsCopies(primary, gone))
                .min(Comparator.comparing((Member primary) -> !own.equals(Optional.of(primary.id())))
                        .thenComparing(Member::name));
        return lacking.map(primary -> {
            List<Peer> inShard = ofOtherWorkers.stream()
                    .filter(p -> leavingWith(p).map(this::shardOf).anyMatch(primary.id()::equals))
                    .toList();
            return goesFirst(inShard.isEmpty() ? ofOtherWorkers : inShard)
                    + ", because both at once would leave the shard of "
                    + primary.name() + " too few copies";
        });
    }

    private boolean keepsCopies(Member primary, Set<NodeId> gone) {
        int replicas = primary.minReplicasToWrite();
        return view.shardOf(primary.id())
                        .filter(m -> !gone.contains(m.id()) && m.goodCopy())
                        .count()
                > replicas;
    }

    /**
     * Returns why this maintenance has to wait, if the workers of all the maintenances together run so many primaries
     * that no majority would remain. A primary that has its own maintenance is not treated as lost, because it hands
     * its shard over before its worker goes down.
     */
    private Optional<String> withoutMajority(Set<NodeId> otherNodes, List<Peer> ofOtherWorkers) {
        Set<NodeId> down = new HashSet<>(otherNodes);
        down.addAll(question.away().down());
        question.moving().home().ifPresent(down::remove);
        question.others().peers().stream()
                .filter(p -> !p.is(Peer.Is.AWAY))
                .forEach(p -> p.node().ifPresent(down::remove));
        return view.survivableFailures(down) >= 0
                ? Optional.empty()
                : Optional.of(goesFirst(ofOtherWorkers)
                        + ", because both at once would take away the majority of the voting primaries");
    }

    /**
     * Returns the node of another maintenance. If that maintenance takes a whole worker down, all nodes on the worker
     * are returned too.
     */
    private Stream<NodeId> leavingWith(Peer peer) {
        Optional<String> worker = peer.machine()
                .or(() -> peer.node().flatMap(view::member).flatMap(Member::machine))
                .filter(name -> peer.wants() && !peer.is(Peer.Is.ALONE));
        return Stream.concat(peer.node().stream(), worker.stream().flatMap(name -> view.onMachine(name).stream()));
    }

    private static Set<SlotRanges> slotsOfVoters(ClusterView cluster) {
        return cluster.voters().map(Member::slots).collect(Collectors.toSet());
    }

    private static String goesFirst(List<Peer> peers) {
        return peers.getFirst().goesFirst();
    }
}
