package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.ServerRun;
import dev.redismaintenance.cluster.node.ServerRun.Standing;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells what somebody else has done to the node of a maintenance from what its restart or the operator has caused. Only the latter is
 * repaired. The servers tell the facts:
 *
 * <ul>
 * <li>A restart changes the run ID. The maintenance notes the run in which it has seen the node in place.</li>
 * <li>A server that restarts with its node ID also knows the other nodes, because both are in {@code nodes.conf}.</li>
 * <li>A server without that file starts at epoch 0. {@code CLUSTER RESET SOFT} keeps the epoch ({@code clusterReset}).</li>
 * <li>The operator resets a replica only to detach it, and never lets the others forget a member that runs.</li>
 * </ul>
 *
 * @param runs those in which a maintenance has seen the pod's server in place, or removed
 * @param lent the spare nodes of other maintenances
 * @param guests the slots that other maintenances have moved
 */
public record ChangesByOthers(
        ClusterView view, Recorded recorded, Set<ServerRun> runs, Set<NodeId> lent, SlotRanges guests) {
    /** Returns whether somebody has taken the node out of the cluster. */
    public static boolean removed(Situation s) {
        return of(s).filter(changes -> s.target().filter(changes::isRemoved).isPresent())
                .isPresent();
    }

    /** Returns whether somebody has taken the node out of the cluster, or has given it another role. */
    public static boolean exist(Situation s) {
        return of(s).filter(changes -> s.target().filter(changes::concern).isPresent())
                .isPresent();
    }

    /** Returns whether the server has got its node ID by {@code CLUSTER RESET HARD}. */
    public static boolean gaveNewId(Situation s) {
        return of(s).filter(changes -> s.target().filter(changes::wasResetHard).isPresent())
                .isPresent();
    }

    /** Returns the run of the node if it is a member with the role that its maintenance has given it. */
    public static Optional<ServerRun> runInPlace(Situation s) {
        return of(s).flatMap(changes -> s.target().filter(changes::isInPlace))
                .flatMap(node -> run(node, node.role() == Role.PRIMARY ? Standing.PRIMARY : Standing.REPLICA));
    }

    /** Returns the run of a node after {@code --cluster del-node}. Once its pod has restarted empty, no server shows that any more. */
    public static Optional<ServerRun> runRemoved(Situation s) {
        return s.target()
                .filter(node -> node.isolated() && isForgotten(s.view(), node) && removed(s) && !gaveNewId(s))
                .flatMap(node -> run(node, Standing.REMOVED));
    }

    /** Returns the run of a node after {@code CLUSTER REPLICATE}. Once its pod has restarted, the servers may seem to have moved it. */
    public static Optional<ServerRun> runMoved(Situation s) {
        return of(s).flatMap(changes -> s.target().filter(changes::isInOtherShard))
                .flatMap(node -> run(node, Standing.MOVED));
    }

    private static Optional<ChangesByOthers> of(Situation s) {
        return s.recorded()
                .filter(recorded -> recorded.thisActivation() && !recorded.isNamed())
                .map(recorded ->
                        new ChangesByOthers(s.view(), recorded, s.remembered().runs(), s.lent(), s.guests()));
    }

    /** Returns whether the primaries answer, and none of them knows the node. */
    public static boolean isForgotten(ClusterView view, Member node) {
        List<Member> primaries = view.voters()
                .filter(m -> m.reachable() && !m.id().equals(node.id()))
                .toList();
        return !primaries.isEmpty()
                && primaries.stream().allMatch(m -> m.row(node.id()).isEmpty());
    }

    public boolean concern(Member node) {
        return isRemoved(node) || hasOtherRole(node) || (node.reachable() && isRecorded(node) && isShardDissolved());
    }

    private boolean isRemoved(Member node) {
        if (!node.reachable() || node.voter()) {
            return false;
        }
        if (!node.isolated()) {
            return isForgotten(view, node) && isSameRun(node);
        }
        return wasSeen(Standing.REMOVED)
                || wasResetHard(node)
                || (isRecorded(node) && !hasStartedEmpty(node) && !wasDetached(node));
    }

    private boolean wasSeen(Standing standing) {
        return runs.stream().anyMatch(seen -> seen.standing() == standing);
    }

    private boolean isInOtherShard(Member node) {
        return node.role() == Role.REPLICA && view.agreed() && hasOtherRole(node);
    }

    private boolean wasResetHard(Member node) {
        return !isSameRun(node) && seenInThisRun(node).findAny().isPresent();
    }

    private boolean hasStartedEmpty(Member node) {
        return !recorded.predecessors().isEmpty()
                && runs.stream().noneMatch(seen -> seen.node().equals(node.id()))
                && node.report().filter(report -> report.currentEpoch() == 0).isPresent();
    }

    /**
     * Another operator may have removed the ID of a detached node while that was down. A node that was seen as an empty primary had been
     * joined again after its reset.
     */
    private boolean wasDetached(Member node) {
        boolean restarted = !runs.isEmpty() && !isSameRun(node) && !wasSeen(Standing.PRIMARY);
        return (mayBeEmptied() || lent.contains(node.id())) && (restarted || !isForgotten(view, node));
    }

    private boolean hasOtherRole(Member node) {
        if (!node.reachable()
                || node.isolated()
                || !isRecorded(node)
                || lent.contains(node.id())
                || isShardMovedByOthers()) {
            return false;
        }
        SlotRanges shard = shard();
        if (node.voter()) {
            SlotRanges own = node.slots().minus(guests);
            return !recorded.slotsMoved() && !own.isEmpty() && !own.equals(shard);
        }
        if (node.role() == Role.PRIMARY) {
            boolean wasNoPrimary = seenInThisRun(node).anyMatch(seen -> seen.standing() != Standing.PRIMARY);
            return wasResetHard(node) || (wasNoPrimary && !shard.isEmpty() && !mayBeEmptied());
        }
        Optional<SlotRanges> served = served(node).filter(slots -> !shard.isEmpty());
        boolean noRestartHasMovedIt = isSameRun(node) || wasSeen(Standing.MOVED);
        if (recorded.slotsMoved()) {
            return noRestartHasMovedIt
                    && served.filter(slots -> !slots.minus(shard).isEmpty()).isPresent();
        }
        return served.filter(slots -> !slots.intersects(shard)).isPresent()
                && (noRestartHasMovedIt
                        || wasResetHard(node)
                        || !recorded.predecessors().isEmpty()
                        || !(mayHaveFollowedSpare(node) || wasSecondReplica(node)));
    }

    /** A scale-in gives all slots of a shard to the primaries of other shards, and its nodes follow the last slot. */
    private boolean isShardDissolved() {
        List<Member> owners = view.ownersOf(shard());
        return !recorded.slotsMoved()
                && !owners.isEmpty()
                && owners.stream().allMatch(owner -> {
                    SlotRanges itsOwn = recorded.placement().shardSlots(owner.id());
                    return !itsOwn.intersects(shard()) && itsOwn.intersects(owner.slots());
                });
    }

    private boolean isInPlace(Member node) {
        // a node on old files knows the others, but is in place only when they know it too
        if (!isRecorded(node) || node.isolated() || isForgotten(view, node) || !view.agreed() || concern(node)) {
            return false;
        }
        return served(node)
                .map(slots -> !recorded.slotsMoved() && slots.intersects(shard()))
                .orElseGet(() -> node.role() == Role.PRIMARY && !node.voter());
    }

    /** A node follows its last primary into another shard, if that primary was the spare of any maintenance and has gone home. */
    private boolean mayHaveFollowedSpare(Member node) {
        Optional<Position> own =
                Optional.ofNullable(recorded.placement().afterwards().get(node.id()));
        return view.shardOf(view.primaryOf(node.id()).orElseThrow().id())
                .map(Member::id)
                .filter(id -> !id.equals(node.id()))
                .anyMatch(id ->
                        recorded.loans().stream().anyMatch(loan -> loan.spare().equals(id))
                                || mayBeSpareOfOthers(id)
                                || own.flatMap(Position::primary).equals(Optional.of(id)));
    }

    /** Another maintenance has changed this node. It is no spare if it has handed over another shard, or has taken that shard over. */
    private boolean mayBeSpareOfOthers(NodeId id) {
        Placement placement = recorded.placement();
        return placement.afterwards().containsKey(id)
                && Stream.of(placement.positions(), placement.afterwards())
                        .flatMap(positions -> Stream.ofNullable(positions.get(id)))
                        .allMatch(position ->
                                position.slots().isEmpty() || position.slots().intersects(shard()));
    }

    /** A restart resets the pin. Beside a spare, the node is then a second replica, which migrates to a primary that has none. */
    private boolean wasSecondReplica(Member node) {
        // before the first run is noted, only a new address shows a restart
        boolean restarted =
                !runs.isEmpty() || node.pod().filter(recorded::isOfEarlierPod).isPresent();
        return restarted
                && recorded.loans().stream()
                        .flatMap(loan -> view.member(loan.spare()).stream())
                        .anyMatch(spare -> spare.role() == Role.REPLICA
                                && served(spare).filter(shard()::intersects).isPresent());
    }

    private boolean mayBeEmptied() {
        return !recorded.loans().isEmpty() || recorded.slotsMoved();
    }

    /** The replicas of such a shard may follow its last slot by themselves. */
    private boolean isShardMovedByOthers() {
        return shard().isEmpty()
                && !recorded.placement().shardSlots(recorded.placement().node()).isEmpty();
    }

    private SlotRanges shard() {
        return recorded.placement().shardSlots(recorded.placement().node()).minus(guests);
    }

    private Optional<SlotRanges> served(Member node) {
        return view.primaryOf(node.id())
                .map(primary -> primary.slots().minus(guests))
                .filter(slots -> !slots.isEmpty());
    }

    private boolean isRecorded(Member node) {
        return node.id().equals(recorded.placement().node());
    }

    private boolean isSameRun(Member node) {
        return seenInThisRun(node).anyMatch(seen -> seen.node().equals(node.id()));
    }

    private Stream<ServerRun> seenInThisRun(Member node) {
        return node.report().stream()
                .flatMap(now -> runs.stream().filter(seen -> seen.runId().equals(now.runId())));
    }

    private static Optional<ServerRun> run(Member node, Standing standing) {
        return node.report().map(report -> new ServerRun(report.id(), report.runId(), standing));
    }
}
