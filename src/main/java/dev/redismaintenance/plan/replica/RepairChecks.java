package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Backlog;
import dev.redismaintenance.gate.Room;
import java.util.Optional;

/** Says which node may take which role for a better placement. Nothing forces such a step, so it is stricter than a maintenance. */
public final class RepairChecks {
    private RepairChecks() {}

    /**
     * Returns why the node must not become the primary of the owner's shard, as a clause that follows its name. The users and modules in
     * use are not read for a repair, so any difference counts.
     */
    public static Optional<String> againstPromotion(Member node, Member owner) {
        return againstServing(node, owner)
                .or(() -> Optional.of("has a higher " + Setting.REPLICA_PRIORITY + " than " + owner.name())
                        .filter(text -> priority(node) > priority(owner)));
    }

    private static Optional<String> againstServing(Member node, Member owner) {
        return TakeoverChecks.cannotBePromoted(node, owner, KeyLoss.NONE)
                .or(() -> Mismatches.of(owner, node).map(Mismatch::text).findFirst())
                .or(() -> Optional.of("runs " + TakeoverChecks.version(node) + ", so update " + owner.name() + " first")
                        .filter(text -> !TakeoverChecks.alwaysReplicates(owner, node)));
    }

    /** Returns the rank that the owner has given the node in an election. A lower rank wins. */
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
                && Backlog.doesNotFit(primary, KeyLoss.NONE).isEmpty();
    }

    /** A primary without slots may have keys or function libraries that the copy would delete. */
    private static boolean losesNothing(Member node, Member primary) {
        return !node.emptyPrimary()
                || (node.report().orElseThrow().keys() == 0
                        && SpareLibraries.atRisk(node, primary).isEmpty());
    }

    /** Without a validity factor, a server lets a replica stand that has never been in sync ({@code clusterHandleSlaveFailover}). */
    private static boolean isElectedWithoutKeys(Member node) {
        return node.setting(Setting.VALIDITY_FACTOR).equals(Optional.of("0"));
    }
}
