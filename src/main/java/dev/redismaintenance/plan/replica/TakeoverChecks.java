package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.DataFormat;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import java.util.Optional;

/**
 * Could a server that takes something over serve it, and could it be taken back? In sync and reachable are not enough: its disk may be
 * full, its owner may keep it from promotion, and its version may not be able to read the data. Of a server that does not answer nothing is
 * known.
 */
public final class TakeoverChecks {
    private TakeoverChecks() {}

    /** Why it refuses writes, or would as a primary. */
    public static Optional<String> cannotWrite(Member m) {
        return m.diskTrouble().map(shown -> "cannot write to the disk of pod " + m.name() + " (" + shown + ")");
    }

    /** Does its owner not want this replica promoted, unlike the primary? Replicas at a second site are set so. */
    static boolean keptByOwner(Member replica, Member primary) {
        return neverPromoted(replica) && !neverPromoted(primary);
    }

    private static boolean neverPromoted(Member m) {
        return m.report()
                .flatMap(r -> r.setting(Setting.REPLICA_NO_FAILOVER))
                .filter("yes"::equals)
                .isPresent();
    }

    /** Could it load a full copy of that one? */
    public static boolean follows(Member replica, Member primary) {
        return replica.report().isEmpty()
                || primary.report().isEmpty()
                || format(replica).follows(format(primary));
    }

    /** Could it take slots of that one? A Valkey's atomic migration sends commands, and no format. */
    public static boolean readsSlotsOf(Member taker, Member giver) {
        return taker.report().isEmpty()
                || giver.report().isEmpty()
                || (atomic(taker) && atomic(giver) && Room.cannotFork(giver).isEmpty())
                || format(taker).readsKeysOf(format(giver));
    }

    /**
     * Why it can take no slots of the node.
     *
     * @param forGood also where the node could not take them back as it is now
     */
    public static Optional<String> cannotTake(Member taker, Member giver, boolean forGood) {
        if (!readsSlotsOf(taker, giver)) {
            return Optional.of("runs " + version(taker) + ", which cannot read the keys of " + version(giver));
        }
        return cannotWrite(taker)
                .or(() -> forGood || readsSlotsOf(giver, taker)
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

    private static boolean atomic(Member m) {
        return m.report().filter(NodeReport::sendsInJobs).isPresent();
    }
}
