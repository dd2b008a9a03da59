package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.ReplicationBacklogCheck;
import dev.redismaintenance.gate.Room;
import java.util.Optional;

/**
 * Checks which node may take which role in the repair of a placement. Nothing forces a repair, so these checks are
 * stricter than the checks of a maintenance.
 */
public final class RepairChecks {
    private RepairChecks() {}

    /**
     * Returns why the node must not become the primary of the owner's shard, as a clause that follows its name. Every
     * difference in users or modules counts, because a repair does not read which of them are in use.
     */
    public static Optional<String> againstPromotion(Member node, Member owner) {
        return againstServing(node, owner)
                .or(() -> Optional.of("has a higher " + Setting.REPLICA_PRIORITY + " than " + owner.name())
                        .filter(text -> priority(node) > priority(owner)));
    }

    private static Optional<String> againstServing(Member node, Member owner) {
        return TakeoverChecks.cannotBePromoted(node, owner, KeyLoss.NONE)
                .or(() -> TakeoverMismatches.of(owner, node)
                        .map(TakeoverMismatch::text)
                        .findFirst())
                .or(() -> Optional.of("runs " + TakeoverChecks.version(node) + ", so update " + owner.name() + " first")
                        .filter(text -> !TakeoverChecks.alwaysReplicates(owner, node)));
    }

    /** Returns the node's configured priority in an election. A lower number wins. */
    public static long priority(Member node) {
        return node.setting(Setting.REPLICA_PRIORITY).map(Long::parseLong).orElse(0L);
    }

    /** Returns whether the node, which is a replica of another shard or a spare, may copy the primary. */
    public static boolean mayReplicate(Member node, Member primary) {
        return node.available()
                && primary.reachable()
                && losesNothing(node, primary)
                && !isElectedWithoutKeys(node)
                && TakeoverChecks.alwaysReplicates(node, primary)
                && againstServing(node, primary).isEmpty()
                && PrimaryLogin.doubt(node, primary).isEmpty()
                && Room.cannotFork(primary).isEmpty()
                && ReplicationBacklogCheck.doesNotFit(primary, KeyLoss.NONE).isEmpty();
    }

    /** A primary without slots may have keys or function libraries that the copy would delete. */
    private static boolean losesNothing(Member node, Member primary) {
        return !node.emptyPrimary()
                || (node.report().orElseThrow().keys() == 0
                        && SpareLibraries.atRisk(node, primary).isEmpty());
    }

    /**
     * Returns whether the node could be elected before it has copied any key. With a validity factor of 0, even a
     * replica that has never been in sync stands for election ({@code clusterHandleSlaveFailover}).
     */
    private static boolean isElectedWithoutKeys(Member node) {
        return node.setting(Setting.VALIDITY_FACTOR).equals(Optional.of("0"));
    }
}
