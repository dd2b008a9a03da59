package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import java.util.List;

/**
 * Which way does a server know to move slots, and which moves does it tell of? It is asked for its atomic migrations: a server that has
 * none of them answers an error. So does one whose account may not ask, and then it is not known which moves there are: no maintenance
 * goes without that right ({@link NeededCommand}).
 *
 * <p>An answer that cannot be read costs only the atomic way: each version of Valkey has had other fields. While a migration goes on its
 * server refuses to give slots key by key.
 *
 * <p>A Valkey migrates nothing atomically while a module is loaded that has not declared that it can stand it ({@code
 * moduleVerifyAllAllowAtomicSlotMigrationOrReply} in 9.1); {@code INFO} tells what each declares.
 *
 * <p>Whether the offered way is safe in this version is for {@code NodeReport.wayTo} to say.
 */
public record WayAnswers(MoveWay way, List<SlotJob> jobs) {
    public static final Command OF_VALKEY = Command.of("CLUSTER", "GETSLOTMIGRATIONS");
    public static final Command OF_REDIS = Command.of("CLUSTER", "MIGRATION", "STATUS", "ALL");
    private static final String MODULE = "module:";
    private static final String STANDS_IT = "handle-atomic-slot-migration";

    static WayAnswers of(Reply valkey, Reply redis) {
        try {
            if (!(valkey instanceof Reply.Failure)) {
                return new WayAnswers(MoveWay.ATOMIC_FROM_SOURCE, SlotJobsText.ofValkey(valkey));
            }
            if (!(redis instanceof Reply.Failure)) {
                return new WayAnswers(MoveWay.ATOMIC_FROM_TARGET, SlotJobsText.ofRedis(redis));
            }
        } catch (IllegalArgumentException unreadable) {
            // status.move says which way they go
        }
        return new WayAnswers(MoveWay.KEY_BY_KEY, List.of());
    }

    /** @param info the server's {@code INFO}, with its modules */
    WayAnswers beside(String info) {
        boolean refuses = way == MoveWay.ATOMIC_FROM_SOURCE && info.lines()
                .anyMatch(line -> line.startsWith(MODULE) && !line.contains(STANDS_IT));
        return refuses ? new WayAnswers(MoveWay.KEY_BY_KEY, jobs) : this;
    }
}
