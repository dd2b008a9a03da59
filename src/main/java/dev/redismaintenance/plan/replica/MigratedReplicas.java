package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which replica has left its shard because the node was away, and goes home?
 *
 * <p>Servers do that by themselves ({@code cluster-allow-replica-migration}), in two ways:
 * <ol>
 * <li>A shard with two working replicas gives one to a primary that has lost its own: to the node's shard, while the node was away.</li>
 * <li>A replica follows the taker of its primary's last slot: one of the node's own that did not answer, so that nobody could pin it.</li>
 * </ol>
 * It goes home when the shard that it went to has its own replicas again. Any other that has moved was moved by a person, and stays.
 */
public final class MigratedReplicas {
    private final Situation s;
    private final Recorded recorded;
    private final Placement placement;

    public MigratedReplicas(Situation situation, Recorded recorded) {
        this.s = situation;
        this.recorded = recorded;
        this.placement = recorded.placement();
    }

    public Optional<Decision> next() {
        Set<NodeId> others = new TreeSet<>(s.reservedByOthers());
        others.addAll(s.lent());
        recorded.loans().forEach(l -> others.add(l.spare()));
        return placement.positions().values().stream()
                .filter(was ->
                        was.role() == Role.REPLICA && !was.id().equals(placement.node()) && !others.contains(was.id()))
                .sorted(Comparator.comparing(Position::id))
                .flatMap(was -> goHome(was).stream())
                .findFirst();
    }

    private Optional<Decision> goHome(Position was) {
        Optional<Member> wanderer = s.view().member(was.id()).filter(m -> m.reachable() && m.role() == Role.REPLICA);
        Optional<Member> host =
                wanderer.flatMap(m -> s.view().primaryOf(m.id())).filter(Member::voter);
        SlotRanges shard = placement.shardSlots(was.id());
        // of a big cluster nearly all are at home
        if (shard.isEmpty()
                || host.filter(h -> !h.slots().intersects(shard) && wentByItself(was, h))
                        .isEmpty()) {
            return Optional.empty();
        }
        Optional<Member> home = s.ownerOfAll(shard);
        if (home.isEmpty()) {
            return Optional.empty();
        }
        SlotRanges itsShard = placement.shardSlots(host.get().id());
        boolean hadReplicas = count(itsShard) > 1;
        List<Member> own = s.view().replicasOf(host.get().id()).stream()
                .filter(m -> !m.id().equals(was.id()) && belonged(m.id(), itsShard))
                .toList();
        if (hadReplicas && own.isEmpty()) {
            return Optional.empty();
        }
        String what = wanderer.get().name() + " has moved from the shard of "
                + home.get().name() + " to that of " + host.get().name();
        if (hadReplicas && own.stream().noneMatch(Member::receivesStream)) {
            return Optional.of(Decisions.wait(
                    Reason.WaitingForReplica,
                    what + " and returns when " + own.get(0).name() + " replicates again"));
        }
        Set<NodeId> touched = Set.of(was.id(), host.get().id());
        Decision back = Decisions.replicate(s, was.id(), home.get().id(), s.awayWithoutTarget(), touched, Reason.RestoringShards, what + " and returns");
        // where it is needed it stays, which is told as a difference
        return back instanceof Decision.Refuse ? Optional.empty() : Optional.of(back);
    }

    private boolean wentByItself(Position was, Member host) {
        boolean may = placement
                .setting(was.id(), Setting.ALLOW_REPLICA_MIGRATION)
                .filter("no"::equals)
                .isEmpty();
        boolean toTheNodes = host.slots().intersects(placement.shardSlots(placement.node()))
                && count(placement.shardSlots(was.id())) > 2;
        boolean withTheSlots = was.primary().filter(placement.node()::equals).isPresent()
                && recorded.transfers().stream().anyMatch(t -> t.to().equals(host.id()));
        return may && (toTheNodes || withTheSlots);
    }

    /** Nodes that the shard had. */
    private long count(SlotRanges shard) {
        return placement.positions().keySet().stream()
                .filter(id -> belonged(id, shard)).count();
    }

    private boolean belonged(NodeId id, SlotRanges shard) {
        return !shard.isEmpty() && placement.shardSlots(id).equals(shard);
    }
}
