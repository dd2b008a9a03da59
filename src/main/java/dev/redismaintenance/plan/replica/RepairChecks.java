package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.ReplicationBacklogCheck;
import dev.redismaintenance.gate.Room;
import java.util.Optional;

/**
 * Checks which node is fit for which role when the operator spreads primaries and replicas over the workers. Such a
 * placement repair is optional, so these checks are stricter than those of a maintenance.
 */
public final class RepairChecks {
    private RepairChecks() {}

    /**
     * Returns why the node must not replace the primary {@code owner}, as a clause that follows the node's name. Any
     * missing ACL user or module rules the node out, because a placement repair does not check which ones clients use.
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

    /**
     * Returns whether the node can become a replica without losing data. A primary without slots can still have keys or
     * function libraries, which the full copy would delete.
     */
    private static boolean losesNothing(Member node, Member primary) {
        return !node.emptyPrimary()
                || (node.report().orElseThrow().keys() == 0
                        && SpareFunctionLibraries.atRisk(node, primary).isEmpty());
    }

    /**
     * Returns whether the node could be elected before it has copied any key. With a validity factor of 0, even a
     * replica that has never been in sync stands for election ({@code clusterHandleSlaveFailover}).
     */
    private static boolean isElectedWithoutKeys(Member node) {
        return node.setting(Setting.VALIDITY_FACTOR).equals(Optional.of("0"));
    }
}
