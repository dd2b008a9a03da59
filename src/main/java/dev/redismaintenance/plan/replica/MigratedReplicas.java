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
import dev.redismaintenance.plan.SnapshotNodeMatcher;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Moves replicas back that have followed the node's migrated slots into another shard.
 *
 * <p>With {@code cluster-allow-replica-migration}, a replica follows the node that receives its primary's last slot.
 * The operator switches that setting off beforehand, but cannot do so on an unreachable replica. Such a replica is
 * moved back once its present shard has its own replicas again. That also happens while the replica is in a maintenance
 * of its own, because that maintenance knows nothing of the move.
 *
 * <p>Any other replica that has changed its shard stays there. No server tells whether a person has moved that replica,
 * or whether it has migrated to a primary without a replica.
 */
public final class MigratedReplicas {
    private final Situation s;
    private final Recorded recorded;
    private final Placement placement;
    private final SlotRanges shard;

    public MigratedReplicas(Situation situation, Recorded recorded) {
        this.s = situation;
        this.recorded = recorded;
        this.placement = recorded.placement();
        this.shard = placement.shardSlots(placement.node());
    }

    public Optional<Decision> next() {
        Set<NodeId> others = new TreeSet<>(s.lent());
        s.loans().forEach(l -> others.add(l.spare()));
        return placement.positions().values().stream()
                .filter(was -> !was.id().equals(placement.node()) && !others.contains(was.id()))
                .filter(was -> belonged(was.id(), shard) || wasPrimaryBefore(was) || mayBeFormerPrimary(was))
                .sorted(Comparator.comparing(Position::id))
                .flatMap(was -> moveBack(was).stream())
                .findFirst();
    }

    /**
     * Returns whether a node that was down when this maintenance began had been the primary of this shard. The operator
     * knows that only if the failed primary had a maintenance of its own, which recorded its slots.
     */
    private boolean wasPrimaryBefore(Position was) {
        return placement.wasDown(was.id())
                && Optional.ofNullable(placement.afterwards().get(was.id()))
                        .filter(before -> before.slots().intersects(shard))
                        .isPresent();
    }

    /**
     * Guesses whether a primary that failed before this maintenance belonged to this shard. The other nodes forget the
     * shard of a primary that was replaced in an election. The guess is yes if the shard had no replica when the
     * maintenance began.
     */
    private boolean mayBeFormerPrimary(Position was) {
        return was.role() == Role.PRIMARY
                && placement.wasDown(was.id())
                && placement.shardSlots(was.id()).isEmpty()
                && recordedNodes(placement.own().slots()) == 1;
    }

    private Optional<Decision> moveBack(Position was) {
        Optional<Member> replica = s.view().member(was.id()).filter(m -> m.reachable() && m.role() == Role.REPLICA);
        Optional<Member> currentPrimary =
                replica.flatMap(m -> s.view().primaryOf(m.id())).filter(Member::voter);
        Optional<Member> originalPrimary = s.ownerOfAll(shard);
        if (originalPrimary.isEmpty()
                || currentPrimary
                        .filter(h -> !h.slots().intersects(shard) && followedSlots(was, h))
                        .isEmpty()) {
            return Optional.empty();
        }
        SlotRanges currentShard = placement.shardSlots(currentPrimary.get().id());
        boolean hadReplicas = recordedNodes(currentShard) > 1;
        List<Member> own = s.view().replicasOf(currentPrimary.get().id()).stream()
                .filter(m -> !m.id().equals(was.id()) && belonged(m.id(), currentShard))
                // A replica that has been down since before the maintenance may never return, so nothing waits for it.
                .filter(m -> m.reachable() || !placement.wasDown(m.id()))
                .filter(m -> !s.isRemoved(m.id()))
                .toList();
        // If it is only a guess that the node came from our shard, its present shard could be its real one. Do not take
        // that shard's only replica.
        boolean needed = mayBeFormerPrimary(was)
                && s.view().replicasOf(currentPrimary.get().id()).size() < 2;
        if (needed) {
            return Optional.empty();
        }
        if (hadReplicas && own.isEmpty()) {
            return returnDisplaced(currentPrimary.get(), currentShard);
        }
        String what = replica.get().name() + " has moved from the shard of "
                + originalPrimary.get().name() + " to that of "
                + currentPrimary.get().name();
        if (hadReplicas && own.stream().noneMatch(Member::receivesStream)) {
            return Optional.of(Decisions.wait(
                    Reason.WaitingForReplica,
                    what + " and returns when " + own.get(0).name() + " replicates again"));
        }
        Set<NodeId> touched = Set.of(was.id(), currentPrimary.get().id());
        Decision back = Decisions.replicate(
                s,
                was.id(),
                originalPrimary.get().id(),
                s.awayWithoutTarget(),
                touched,
                Reason.RestoringShards,
                what + " and returns");
        // If the move is refused because the present shard needs the replica, the replica stays. The final status lists
        // it as not restored.
        return back instanceof Decision.Refuse
                ? Optional.empty()
                : new SettingsBack(s, recorded).unpin(was.id()).or(() -> Optional.of(back));
    }

    /**
     * Moves a shard's own replica back after Redis has moved it away. For example, replica a follows migrated slots
     * into the shard of replica b. That shard now has two replicas, so Redis moves b to a primary that has none.
     */
    private Optional<Decision> returnDisplaced(Member primary, SlotRanges itsShard) {
        return s.view().all().stream()
                .filter(m -> m.reachable()
                        && m.role() == Role.REPLICA
                        && belonged(m.id(), itsShard)
                        && !s.lent().contains(m.id()))
                .findFirst()
                .map(m -> Decisions.replicate(
                        s,
                        m.id(),
                        primary.id(),
                        s.awayWithoutTarget(),
                        Set.of(m.id()),
                        Reason.RestoringShards,
                        m.name() + " has migrated from the shard of " + primary.name() + " and returns"))
                .filter(back -> !(back instanceof Decision.Refuse));
    }

    private boolean followedSlots(Position was, Member currentPrimary) {
        boolean allowed = placement
                .setting(was.id(), Setting.ALLOW_REPLICA_MIGRATION)
                .filter("no"::equals)
                .isEmpty();
        // The primary that has received the slots may have failed over since.
        return allowed
                && recorded.transfers().stream()
                        .flatMap(t ->
                                s.view().primaryOf(new SnapshotNodeMatcher(placement, s.view()).id(t.to())).stream())
                        .anyMatch(taker -> taker.id().equals(currentPrimary.id()));
    }

    private long recordedNodes(SlotRanges slots) {
        return placement.positions().keySet().stream()
                .filter(id -> belonged(id, slots))
                .count();
    }

    private boolean belonged(NodeId id, SlotRanges slots) {
        return !slots.isEmpty() && placement.shardSlots(id).equals(slots);
    }
}
