package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import java.util.Arrays;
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
 * <p>Versions count in one case, since the fault cannot be asked for: Valkey before 9.0.6 and 9.1.2 with {@code io-threads} above 1 fails
 * every atomic migration of slots that are written to (valkey#4545, "invalid CRLF"; mended by #4104; 9.1.2 with 3 threads measured sound).
 */
public record WayAnswers(MoveWay way, List<SlotJob> jobs) {
    public static final Command OF_VALKEY = Command.of("CLUSTER", "GETSLOTMIGRATIONS");
    public static final Command OF_REDIS = Command.of("CLUSTER", "MIGRATION", "STATUS", "ALL");
    private static final List<Integer> SOUND_WITH_THREADS = List.of(9, 1, 2);
    /** The same of the 9.0 that goes on beside 9.1. */
    private static final List<Integer> SOUND_9_0 = List.of(9, 0, 6);
    private static final String MODULE = "module:";
    private static final String STANDS_IT = "handle-atomic-slot-migration";

    /**
     * @param ioThreads the setting, as the server tells it
     * @param tls       {@code tls-replication}, the same: whether 9.0 has the mend for threads that speak TLS (#4559) could not be seen
     */
    static WayAnswers of(Reply valkey, Reply redis, String flavour, String version, String ioThreads, String tls) {
        try {
            if (!(valkey instanceof Reply.Failure)) {
                boolean of90 = version.startsWith("9.0.") && !tls.equals("yes");
                boolean unsound = !ioThreads.equals("1") && flavour.equals("valkey") && before(version, of90 ? SOUND_9_0
                        : SOUND_WITH_THREADS);
                return new WayAnswers(unsound ? MoveWay.KEY_BY_KEY : MoveWay.ATOMIC_FROM_SOURCE, SlotJobsText.ofValkey(valkey));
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

    /** What cannot be read is not before: the server said that it knows the command. */
    private static boolean before(String version, List<Integer> other) {
        return version.matches("\\d+\\.\\d+\\.\\d+")
                && Arrays.compare(Arrays.stream(version.split("\\.")).map(Integer::valueOf).toArray(Integer[]::new),
                        other.toArray(Integer[]::new)) < 0;
    }
}
