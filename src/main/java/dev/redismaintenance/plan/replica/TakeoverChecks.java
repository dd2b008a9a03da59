package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.DataFormat;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import java.util.Optional;

/**
 * Checks that a server can serve a shard or slots that it takes over, and can give them back. Being reachable and in sync is not enough:
 * its disk may be full, its configuration may forbid promotion, or its version may be unable to read the data. A server that does not
 * answer passes, because nothing is known about it.
 */
public final class TakeoverChecks {
    private TakeoverChecks() {}

    /** Returns why the server refuses writes, or would as a primary. */
    public static Optional<String> cannotWrite(Member m) {
        return m.writeFailure();
    }

    /** Returns whether promotion is disabled on the replica but not on its primary, as is usual for replicas at a second site. */
    public static boolean promotionDisabled(Member replica, Member primary) {
        return hasNoFailover(replica) && !hasNoFailover(primary);
    }

    /** Returns why the replica could not serve the primary's shard, as a clause that follows its name. */
    static Optional<String> cannotBePromoted(Member replica, Member primary, KeyLoss allowed) {
        if (promotionDisabled(replica, primary)) {
            return Optional.of("must not be promoted (" + Setting.REPLICA_NO_FAILOVER + " is yes)");
        }
        return cannotWrite(replica)
                .map(why -> why + ": " + replica.writeRepair())
                .or(() -> Room.cannotServe(replica, primary, allowed))
                .or(() -> TakeoverMismatches.obstacle(primary, replica));
    }

    private static boolean hasNoFailover(Member m) {
        return m.report()
                .flatMap(r -> r.setting(Setting.REPLICA_NO_FAILOVER))
                .filter("yes"::equals)
                .isPresent();
    }

    /** Returns whether the replica can load a full copy of the primary. */
    public static boolean canReplicate(Member replica, Member primary) {
        return replica.report().isEmpty()
                || primary.report().isEmpty()
                || format(replica).canReplicate(format(primary));
    }

    /** Returns whether the replica can load a full copy of the primary whatever the data and the settings are. */
    public static boolean alwaysReplicates(Member replica, Member primary) {
        return replica.report().isEmpty()
                || primary.report().isEmpty()
                || (canReplicate(replica, primary) && format(replica).readsKeysOf(format(primary)));
    }

    /**
     * Returns whether the receiving server ({@code taker}) can load the keys that {@code giver} sends in a slot
     * migration. Valkey's atomic migration sends commands instead of RDB data, so the versions do not matter there.
     */
    public static boolean readsSlotsOf(Member taker, Member giver) {
        return taker.report().isEmpty()
                || giver.report().isEmpty()
                || Room.way(giver, taker, KeyLoss.NONE) == MoveWay.ATOMIC_FROM_SOURCE
                || taker.report().get().readsKeysOf(giver.report().get());
    }

    /**
     * Returns why slots must not migrate from {@code giver} to {@code taker}, or empty if nothing prevents that.
     *
     * @param allowOneWay whether to allow the migration even if the giver's version is too old to take the slots back
     */
    public static Optional<String> cannotTake(Member taker, Member giver, boolean allowOneWay) {
        if (!readsSlotsOf(taker, giver)) {
            return Optional.of("runs " + version(taker) + ", which cannot read the keys of " + version(giver));
        }
        return cannotWrite(taker)
                .map(why -> why + ": " + taker.writeRepair())
                .or(() -> TakeoverMismatches.obstacle(giver, taker))
                .or(() -> allowOneWay || readsSlotsOf(giver, taker)
                        ? Optional.empty()
                        : Optional.of("runs " + version(taker) + ", and " + giver.name() + " with " + version(giver)
                                + " could not take the slots back from it"));
    }

    public static String version(Member m) {
        return m.report().map(r -> r.flavour() + " " + r.version()).orElse("an unknown version");
    }

    private static DataFormat format(Member m) {
        return m.report().map(NodeReport::format).orElseThrow();
    }
}
