package dev.redismaintenance.cluster.node;

import java.util.List;
import java.util.stream.Stream;

/**
 * The table of the servers' known faults of migration, replication and failover. A server cannot be asked for a fault, so
 * its version decides. The rows come from the release notes up to Valkey 9.2.2 and Redis 8.12.2, and from measurements.
 */
public final class ServerFaults {
    public static final List<ServerFault> ALL = List.of(
            valkey(
                    "9.0.0",
                    "9.0.7 9.1.3 9.2.0",
                    "valkey-io/valkey#4952",
                    "An atomic migration applies writes to the wrong database.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.9 9.1.5 9.2.2",
                    "valkey-io/valkey#4973",
                    "An atomic migration drops the pending entries of deleted stream messages.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.1.0",
                    "9.1.5 9.2.0",
                    "valkey-io/valkey#4951",
                    "An atomic migration does not forward `MSETEX`.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.1.0",
                    "9.1.5 9.2.0",
                    "valkey-io/valkey#4951",
                    "A primary accepts `MSETEX` for slots that it does not own.",
                    Precaution.NO_MOVE_UNDER_MSETEX),
            valkey(
                    "9.0.0",
                    "9.0.9 9.1.5 9.2.2",
                    "valkey-io/valkey#5534",
                    "The source of an atomic migration can give a slot to a third node, and delete its keys.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.7 9.1.3 9.2.0",
                    "valkey-io/valkey#4920",
                    "The target of an atomic migration does not replicate its evictions.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.8 9.1.4 9.2.0",
                    "valkey-io/valkey#5182",
                    "The target crashes if an atomic migration fails while its writes are paused.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.9 9.1.5 9.2.2",
                    "valkey-io/valkey#5143",
                    "A replica with `repl-diskless-load swapdb` crashes in a full copy during an atomic migration.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.9 9.1.5 9.2.0",
                    "valkey-io/valkey#5359",
                    "The source crashes at the next atomic migration after a failed fork.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.0.0",
                    "9.0.6 9.1.2",
                    "valkey-io/valkey#4104, #4320, #4559",
                    "Atomic migrations fail or hang with `io-threads`.",
                    Precaution.KEY_BY_KEY),
            valkey(
                    "9.1.0",
                    "9.1.3",
                    "valkey-io/valkey#4819",
                    "A listpack with an element of 16,378 bytes has another encoding than in all other versions.",
                    Precaution.COMPARE_LISTPACKS),
            valkey(
                    "7.2.0",
                    "9.0.6 9.1.2",
                    "valkey-io/valkey#3721",
                    "`RESTORE` does not validate listpacks. The server crashes when it reads one in the other encoding.",
                    Precaution.NO_FOREIGN_LISTPACKS),
            valkey(
                    "7.2.0",
                    "9.0.9 9.1.5 9.2.2",
                    "valkey-io/valkey#5144",
                    "A replica that loads its copy during a failover crashes, or keeps old data with its link up.",
                    Precaution.NO_FAILOVER_WHILE_LOADING),
            valkey(
                    "8.1.0",
                    "8.1.1",
                    "valkey-io/valkey#1950",
                    "A replica that keeps statistics by slot crashes when it is promoted.",
                    Precaution.NO_PROMOTION_WITH_SLOT_STATS),
            valkey(
                    "9.0.0",
                    "9.0.5 9.1.1",
                    "valkey-io/valkey#4105",
                    "A full copy over two channels fails if hash fields have an expiry.",
                    Precaution.AWAIT_SYNC),
            valkey(
                    "9.0.0",
                    "9.0.7 9.1.3 9.2.0",
                    "valkey-io/valkey#4772, #4939",
                    "A replica differs from its primary after commands on expired hash fields.",
                    Precaution.NONE),
            valkey(
                    "9.0.0",
                    "9.0.8 9.1.4 9.2.0",
                    "valkey-io/valkey#5088",
                    "A replica rejects `HSETEX` and `MSETEX` with a repeated expiry option.",
                    Precaution.NONE),
            valkey(
                    "9.0.0",
                    "9.0.9 9.1.5 9.2.2",
                    "valkey-io/valkey#5090, #5611",
                    "A replica differs from its primary after rare forms of `SET IFEQ` and `BITFIELD`.",
                    Precaution.NONE),
            redis(
                    "8.4.0",
                    "8.12.0",
                    "redis/redis#16176",
                    "The target of an atomic migration rejects keys while it has too few replicas, and the source deletes them.",
                    Precaution.KEY_BY_KEY_WITH_MIN_REPLICAS),
            redis(
                    "8.4.0",
                    "",
                    "measured on 8.8.0; `slotSnapshotSaveKeyValuePair` of 8.12.2",
                    "An atomic migration drops the pending entries of deleted messages in a stream with over 512 messages.",
                    Precaution.STREAMS_KEY_BY_KEY),
            redis(
                    "8.11.0",
                    "8.12.0",
                    "redis/redis#16210",
                    "The target of an atomic migration expires members of sets wrongly.",
                    Precaution.KEY_BY_KEY),
            redis(
                    "8.4.0",
                    "8.4.1 8.6.0",
                    "redis/redis#14637",
                    "The source blocks after an atomic migration of adjacent slot ranges.",
                    Precaution.MERGED_RANGES),
            redis(
                    "7.0.0",
                    "",
                    "measured on 7.0.15 and 8.8.0",
                    "A replica that loads its copy during a failover crashes.",
                    Precaution.NO_FAILOVER_WHILE_LOADING),
            redis(
                    "8.4.0",
                    "8.4.4 8.6.2 8.8.0",
                    "redis/redis#14848",
                    "A replica can crash while it deletes its old data for a full copy.",
                    Precaution.AWAIT_SYNC),
            redis(
                    "8.4.0",
                    "8.12.0",
                    "redis/redis#15530",
                    "A replica can go on following the old primary after a failover.",
                    Precaution.GATHER_REPLICAS),
            redis(
                    "8.4.0",
                    "8.12.0",
                    "redis/redis#15680",
                    "A replica that has changed shards can be elected with the data of its old shard.",
                    Precaution.RESET_BEFORE_JOINING),
            redis(
                    "8.4.0",
                    "8.12.0",
                    "redis/redis#16096, #16219, #15955",
                    "A replica misses `MSETEX` with a repeated expiry option, a late `HPERSIST`, or a late `XADD IDMP`.",
                    Precaution.NONE),
            redis(
                    "8.4.0",
                    "8.12.0",
                    "redis/redis#14963, #15930, #15569",
                    "A replica misses idle stream consumers, and changes by `XDELEX DELREF`.",
                    Precaution.NONE));

    private ServerFaults() {}

    /** Returns whether this version has a fault that calls for the precaution. */
    public static boolean demand(Precaution precaution, String flavour, String version) {
        ServerVersion parsed = ServerVersion.of(version);
        return ALL.stream().anyMatch(fault -> fault.precaution() == precaution && fault.affects(flavour, parsed));
    }

    private static ServerFault valkey(
            String since, String fixedIn, String source, String effect, Precaution precaution) {
        return new ServerFault("valkey", ServerVersion.of(since), versions(fixedIn), source, effect, precaution);
    }

    private static ServerFault redis(
            String since, String fixedIn, String source, String effect, Precaution precaution) {
        return new ServerFault("redis", ServerVersion.of(since), versions(fixedIn), source, effect, precaution);
    }

    private static List<ServerVersion> versions(String text) {
        return Stream.of(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(ServerVersion::of)
                .toList();
    }
}
