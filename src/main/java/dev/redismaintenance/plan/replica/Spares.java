package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.ReplicationBacklogCheck;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.SnapshotNodeMatcher;
import dev.redismaintenance.plan.Situation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which spare could take over replica duty for this primary?
 *
 * <p>A spare is an available node that is counted on and holds no data: an empty primary, or a replica whose shard
 * keeps another in-sync replica that may be promoted, and as many as its min-replicas-to-write demands, without it, and whose owner allows
 * replicas to leave their shards ({@code cluster-allow-replica-migration}). It can serve the shard,
 * and the primary could follow it ({@link TakeoverChecks}). It has room for the shard, and the primary has room to fork for the copy; so has the
 * primary to which it returns ({@link Room}). What another maintenance has lent is not lent again: it goes home when that one ends.
 * It loses no function library by the copy ({@link SpareFunctionLibraries}), and lacks nothing that the shard needs
 * ({@link TakeoverMismatches}).
 * Those without any mismatch first, then empty primaries, then one whose machine is neither cordoned nor asked for, another machine
 * than the primary's, another zone, then by id.
 */
final class Spares {
    private final ClusterView view;
    private final Member primary;
    private final Set<NodeId> gone;
    private final Set<NodeId> lent;
    /** These nodes are empty only until their own maintenances have made them replicas again. */
    private final Set<NodeId> rejoining;
    private final Set<NodeId> avoided;
    /** These replicas have failed to replicate for long. RedundancyKept would refuse each as a spare for just as long. */
    private final Set<NodeId> overdue;
    private final Optional<Recorded> recorded;
    private final Set<NodeId> added;
    private final boolean takesOver;
    private final KeyLoss keyLoss;

    /** @param takesOver the spare is to become the primary, not only a replica */
    Spares(Situation s, Member primary, Set<NodeId> gone, boolean takesOver) {
        this.takesOver = takesOver;
        this.keyLoss = s.rights().keyLoss();
        this.view = s.view();
        this.primary = primary;
        this.gone = gone;
        this.lent = s.lent();
        this.rejoining = s.peers().stream().filter(p -> p.is(Peer.Is.REJOINING)).flatMap(p -> p.node().stream())
                .collect(Collectors.toSet());
        this.avoided = s.avoided();
        this.overdue = s.automatic().map(AutomaticRequest::overdue).orElse(Set.of());
        this.recorded = s.recorded();
        this.added = recorded.map(r -> new SnapshotNodeMatcher(r.placement(), view).added()).orElse(Set.of());
    }

    /** The spare, as the loan to be recorded. */
    Optional<Loan> best() {
        return view.all().stream().filter(this::fits)
                .min(Comparator.comparing((Member m) -> TakeoverMismatches.exist(primary, m))
                        .thenComparing(m -> m.role() == Role.REPLICA)
                        .thenComparing(m -> avoided.contains(m.id()))
                        .thenComparing(m -> m.onMachineOf(primary))
                        .thenComparing(m -> m.pod().flatMap(PodFacts::zone).equals(primary.pod().flatMap(PodFacts::zone)))
                        .thenComparing(Member::id))
                .map(m -> new Loan(m.id(), m.primary(), SpareFunctionLibraries.toRestore(m), foreignPrimary()));
    }

    /** Returns the primary if the snapshot has the node in another shard, or in none: the node is then a borrowed spare itself. */
    private Optional<NodeId> foreignPrimary() {
        return recorded.map(Recorded::placement).map(placement -> placement.shardSlots(placement.node()))
                .filter(shard -> !shard.intersects(primary.slots()) && (!shard.isEmpty() || !isOwnNode(primary)))
                .map(shard -> primary.id());
    }

    private boolean isOwnNode(Member member) {
        return recorded.filter(r -> r.placement().node().equals(member.id())).isPresent();
    }

    /** May a node that was lent before serve this primary: does it already, or could it still be chosen? */
    boolean serves(Member m) {
        return m.replicaOf(primary.id()) ? m.available() && !gone.contains(m.id()) && able(m) && obstacle(m).isEmpty() : fits(m);
    }

    /** Returns the nodes that are no spare only because of what they have of their own, each with the reason and the next step. */
    List<String> passedOver() {
        return view.all().stream().filter(this::isFree).flatMap(m -> objection(m).map(why -> m.name() + " " + why).stream()).toList();
    }

    /** The snapshot has each spare at its home. A spare that has left home stays until the node that it replaces is back. */
    private boolean isAboutToBeBorrowed(Member replica) {
        return lent.contains(replica.id()) && recorded.map(r -> r.placement().positions().get(replica.id()))
                .filter(home -> !home.primary().equals(replica.primary())).isEmpty();
    }

    private boolean fits(Member m) {
        // the owner is about to give a new node its role, and only a shard that has to leave is worth getting in the way
        return isFree(m) && (takesOver || !added.contains(m.id())) && objection(m).isEmpty();
    }

    /** A server cannot load a copy with keys of a module that it lacks, and no command tells whether there are such keys. */
    private Optional<String> objection(Member m) {
        if (m.profile().filter(ServerProfile::hasKnownPermissions).isEmpty()) {
            return Optional.of("is not borrowed, because the Redis user may lack the commands for its return: grant +acl|dryrun");
        }
        Set<String> modules = primary.profile().flatMap(own -> m.profile().map(own::modulesMissingOn)).orElse(Set.of());
        if (!modules.isEmpty()) {
            return Optional.of("lacks " + TakeoverMismatches.named("module", modules) + " of " + primary.name() + ": load what is missing");
        }
        return SpareFunctionLibraries.atRisk(m, primary).or(() -> PrimaryLogin.doubt(m, primary)).or(() -> obstacle(m));
    }

    private Optional<String> obstacle(Member m) {
        return takesOver ? TakeoverMismatches.obstacle(primary, m) : Optional.empty();
    }

    private boolean isFree(Member m) {
        if (!m.available() || gone.contains(m.id()) || lent.contains(m.id()) || m.id().equals(primary.id()) || m.replicaOf(primary.id())
                || Room.cannotFork(primary).isPresent() || ReplicationBacklogCheck.doesNotFit(primary, keyLoss).isPresent() || !able(m)) {
            return false;
        }
        return m.role() == Role.PRIMARY ? empty(m) && !rejoining.contains(m.id())
                : !overdue.contains(m.id()) && !staysByOwner(m) && m.primary().filter(p -> canGiveAway(p, m)).isPresent();
    }

    private boolean able(Member m) {
        return hasRoom(m) && TakeoverChecks.cannotWrite(m).isEmpty() && m.report().filter(r -> r.persistence().ended()).isEmpty()
                && !TakeoverChecks.promotionDisabled(m, primary) && TakeoverChecks.canReplicate(m, primary)
                && TakeoverChecks.canReplicate(primary, m);
    }

    /** Its owner wants no replica to leave its shard. The snapshot has the owner's word: since then maintenance may have set the same. */
    private boolean staysByOwner(Member m) {
        String name = Setting.ALLOW_REPLICA_MIGRATION;
        return recorded.flatMap(r -> r.placement().setting(m.id(), name)).or(() -> m.report().flatMap(r -> r.setting(name)))
                .filter("no"::equals).isPresent();
    }

    private boolean empty(Member m) {
        return m.slots().isEmpty() && m.report().filter(r -> r.keys() == 0).isPresent() && view.replicasOf(m.id()).isEmpty();
    }

    private boolean canGiveAway(NodeId itsPrimary, Member m) {
        List<Member> others = view.replicasOf(itsPrimary).stream()
                .filter(r -> !r.id().equals(m.id()) && r.inSync() && !r.failing() && !gone.contains(r.id())).toList();
        Optional<Member> left = view.member(itsPrimary);
        boolean heir = others.stream()
                // an heir on the same worker, or one that another maintenance moves, is enough only to avoid a migration
                .filter(r -> takesOver || (left.filter(r::onMachineOf).isEmpty() && !isAboutToBeBorrowed(r)))
                .anyMatch(r -> TakeoverChecks.cannotWrite(r).isEmpty()
                        && left.filter(p -> TakeoverChecks.promotionDisabled(r, p)).isEmpty());
        int demanded = left.flatMap(Member::report).flatMap(r -> r.setting(Setting.MIN_REPLICAS_TO_WRITE)).map(Integer::parseInt).orElse(0);
        return heir && others.size() >= demanded && left.flatMap(Room::cannotFork).isEmpty();
    }

    boolean hasRoom(Member m) {
        return Room.cannotServe(m, primary).isEmpty();
    }
}
