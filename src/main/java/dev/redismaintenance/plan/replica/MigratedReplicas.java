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
import dev.redismaintenance.plan.RecordedNodes;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Returns replicas to their shards after they migrated because the node was away.
 *
 * <p>Servers migrate replicas by themselves ({@code cluster-allow-replica-migration}) in two cases:
 * <ol>
 * <li>A shard with two working replicas gives one to a primary that has none, here to the node's shard.</li>
 * <li>A replica follows the node that receives its primary's last slot. This affects unreachable replicas, which were not pinned.</li>
 * </ol>
 * A replica returns when its present shard has its own replicas again. Any other moved replica was moved by a user, and stays.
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
                .filter(was -> !was.id().equals(placement.node()) && !others.contains(was.id()))
                .filter(was -> was.role() == Role.REPLICA || mayBeFormerPrimary(was))
                .sorted(Comparator.comparing(Position::id))
                .flatMap(was -> moveBack(was).stream())
                .findFirst();
    }

    /** The others remember a failed primary without its shard. It counts for the node's shard if that had no other copy. */
    private boolean mayBeFormerPrimary(Position was) {
        return placement.wasDown(was.id())
                && placement.shardSlots(was.id()).isEmpty()
                && recorded.slotsMoved()
                && recordedNodes(placement.own().slots()) == 1;
    }

    private Optional<Decision> moveBack(Position was) {
        Optional<Member> replica = s.view().member(was.id()).filter(m -> m.reachable() && m.role() == Role.REPLICA);
        Optional<Member> currentPrimary =
                replica.flatMap(m -> s.view().primaryOf(m.id())).filter(Member::voter);
        SlotRanges shard = placement.shardSlots(mayBeFormerPrimary(was) ? placement.node() : was.id());
        // In a large cluster, nearly all replicas are still in their shard.
        if (shard.isEmpty()
                || currentPrimary
                        .filter(h -> !h.slots().intersects(shard) && migratedByServers(was, h))
                        .isEmpty()) {
            return Optional.empty();
        }
        Optional<Member> originalPrimary = s.ownerOfAll(shard);
        if (originalPrimary.isEmpty()) {
            return Optional.empty();
        }
        SlotRanges currentShard = placement.shardSlots(currentPrimary.get().id());
        boolean hadReplicas = recordedNodes(currentShard) > 1;
        List<Member> own = s.view().replicasOf(currentPrimary.get().id()).stream()
                .filter(m -> !m.id().equals(was.id()) && belonged(m.id(), currentShard))
                // A replica that has been down since before the maintenance may never return, so nothing waits for it.
                .filter(m -> m.reachable() || !placement.wasDown(m.id()))
                .toList();
        // A former primary may also have returned to its own shard, which then needs it.
        boolean needed = mayBeFormerPrimary(was)
                && s.view().replicasOf(currentPrimary.get().id()).size() < 2;
        if (needed || (hadReplicas && own.isEmpty())) {
            return Optional.empty();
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
        // A replica that its present shard needs stays there, and is reported as a difference.
        return back instanceof Decision.Refuse
                ? Optional.empty()
                : new SettingsBack(s, recorded).unpin(was.id()).or(() -> Optional.of(back));
    }

    private boolean migratedByServers(Position was, Member currentPrimary) {
        boolean allowed = placement
                .setting(was.id(), Setting.ALLOW_REPLICA_MIGRATION)
                .filter("no"::equals)
                .isEmpty();
        boolean toShardOfNode = currentPrimary.slots().intersects(placement.shardSlots(placement.node()))
                && recorded.mayHaveBeenOrphaned(placement.shardSlots(placement.node()), s.view())
                && hadSecondReplica(placement.shardSlots(was.id()));
        // The primary that has received the slots may have failed over since.
        boolean followedSlots = (was.primary().filter(placement.node()::equals).isPresent() || mayBeFormerPrimary(was))
                && recorded.transfers().stream()
                        .flatMap(t -> s.view().primaryOf(new RecordedNodes(placement, s.view()).id(t.to())).stream())
                        .anyMatch(taker -> taker.id().equals(currentPrimary.id()));
        return allowed && (toShardOfNode || followedSlots);
    }

    /** The second replica may be a guest that has followed the slots of its own primary. */
    private boolean hadSecondReplica(SlotRanges shard) {
        return recordedNodes(shard) > 2
                || s.ownerOfAll(shard).stream()
                        .flatMap(primary -> s.view().replicasOf(primary.id()).stream())
                        .anyMatch(replica -> !belonged(replica.id(), shard));
    }

    private long recordedNodes(SlotRanges shard) {
        return placement.positions().keySet().stream()
                .filter(id -> belonged(id, shard))
                .count();
    }

    private boolean belonged(NodeId id, SlotRanges shard) {
        return !shard.isEmpty() && placement.shardSlots(id).equals(shard);
    }
}
