package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.ObservedServerProcess;
import dev.redismaintenance.cluster.node.ObservedServerProcess.Standing;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Detects whether somebody else has removed the node of a maintenance from its cluster, or has given the node another
 * role. The operator keeps such a change. It repairs only the changes that a restart of the node or the operator itself
 * has caused. These facts tell the causes apart:
 *
 * <ul>
 * <li>A restart changes the run ID. The maintenance stores the run ID with which it has seen the node in its expected
 *     role.</li>
 * <li>A server that restarts with its node ID also knows the other nodes, because both are in {@code nodes.conf}.</li>
 * <li>A server without that file starts at epoch 0. {@code CLUSTER RESET SOFT} keeps the epoch
 *     ({@code clusterReset}).</li>
 * <li>The operator resets a replica only to detach it, and never makes the other nodes forget a running member.</li>
 * </ul>
 *
 * @param runs the processes of the pod's server that a maintenance has seen, each with the place that the node had then
 * @param lent the spare nodes that other maintenances have borrowed
 * @param guests the slots that other maintenances have moved
 */
public record ChangesByOthers(
        ClusterView view, Recorded recorded, Set<ObservedServerProcess> runs, Set<NodeId> lent, SlotRanges guests) {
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

    /**
     * Returns the server's node ID and run ID if the node is a member with the role that the operator expects. The
     * caller stores them. If the role later changes while the run ID stays, no restart can have caused the change.
     */
    public static Optional<ObservedServerProcess> runInPlace(Situation s) {
        return of(s).flatMap(changes -> s.target().filter(changes::isInPlace))
                .flatMap(node -> run(node, node.role() == Role.PRIMARY ? Standing.PRIMARY : Standing.REPLICA));
    }

    /**
     * Returns the server's node ID and run ID if somebody has removed the node with {@code redis-cli --cluster
     * del-node}. The caller stores them, so that the operator does not rejoin the node. Once the pod has restarted
     * empty, no server shows the removal any more.
     */
    public static Optional<ObservedServerProcess> runRemoved(Situation s) {
        return s.target()
                .filter(node -> node.isolated() && isForgotten(s.view(), node) && removed(s) && !gaveNewId(s))
                .flatMap(node -> run(node, Standing.REMOVED));
    }

    /**
     * Returns the server's node ID and run ID if somebody has moved the node to another shard with {@code CLUSTER
     * REPLICATE}. The caller stores them, so that the operator does not undo the move. After a restart of the pod, the
     * move could be mistaken for an automatic replica migration.
     */
    public static Optional<ObservedServerProcess> runMoved(Situation s) {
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
     * Returns whether the operator itself may have reset the node, to take it out of its shard. Unlike after a removal
     * by a person, the primaries then still know the node. The exception is a node that has restarted since, because
     * another operator may have made them forget it while it was down. That exception ends once the node has been seen
     * in the cluster as an empty primary.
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

    /**
     * Returns whether a scale-in has dissolved the node's shard. A scale-in gives all slots of the shard to the
     * primaries of other shards. The nodes of the shard then replicate the primary that received the last slot.
     */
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
        // a node that starts with an old nodes.conf knows the other nodes, but is a member only if they know it too
        if (!isRecorded(node) || node.isolated() || isForgotten(view, node) || !view.agreed() || concern(node)) {
            return false;
        }
        return served(node)
                .map(slots -> !recorded.slotsMoved() && slots.intersects(shard()))
                .orElseGet(() -> node.role() == Role.PRIMARY && !node.voter());
    }

    /**
     * Returns whether the node may be in another shard only as a side effect of a maintenance. Example: the operator
     * borrowed replica S from shard B, and made it this node's primary. When S returned to B, this node followed S
     * there.
     */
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

    /**
     * Returns whether another maintenance has changed the role of the given node, and may have borrowed it from
     * elsewhere to serve this shard. The result is false for a node that owned another shard's slots before or during
     * that maintenance. Its role changed in an ordinary failover of that shard.
     */
    private boolean mayBeSpareOfOthers(NodeId id) {
        Placement placement = recorded.placement();
        return placement.afterwards().containsKey(id)
                && Stream.of(placement.positions(), placement.afterwards())
                        .flatMap(positions -> Stream.ofNullable(positions.get(id)))
                        .allMatch(position ->
                                position.slots().isEmpty() || position.slots().intersects(shard()));
    }

    /**
     * Returns whether Redis's automatic replica migration may have moved the node to another shard. The operator turns
     * {@code cluster-allow-replica-migration} off, but a restart resets it. If the operator has meanwhile lent
     * the shard another replica, the node is surplus there, and migrates to a primary without a replica.
     */
    private boolean wasSecondReplica(Member node) {
        // until the first run ID is stored, only a new address shows that the pod has restarted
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

    /**
     * Returns whether other maintenances have moved all slots of the node's shard away. The replicas of that shard may
     * then follow the last slot to another shard by themselves.
     */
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

    private Stream<ObservedServerProcess> seenInThisRun(Member node) {
        return node.report().stream()
                .flatMap(now -> runs.stream().filter(seen -> seen.runId().equals(now.runId())));
    }

    private static Optional<ObservedServerProcess> run(Member node, Standing standing) {
        return node.report().map(report -> new ObservedServerProcess(report.id(), report.runId(), standing));
    }
}
