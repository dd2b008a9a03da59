package dev.redismaintenance.cluster.node;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The names of the run-time settings that maintenance reads; those in {@link #CHANGED} are the only ones it ever changes. */
public final class Setting {
    /** {@code yes}: this replica is never promoted by the others' vote. */
    public static final String REPLICA_NO_FAILOVER = "cluster-replica-no-failover";
    /** {@code no}: the server neither leaves its shard for an orphaned primary nor follows the taker of its last slot. */
    public static final String ALLOW_REPLICA_MIGRATION = "cluster-allow-replica-migration";
    /** The replica with the lowest value is elected first; Valkey 9.2. */
    public static final String REPLICA_PRIORITY = "cluster-replica-priority";
    /** With {@code 0}, a replica stands for election however old its data is, also before its first copy. */
    public static final String VALIDITY_FACTOR = "cluster-replica-validity-factor";
    /** Bytes of the stream a primary keeps, so that a returning replica needs only what it missed. */
    public static final String REPL_BACKLOG_SIZE = "repl-backlog-size";
    /** Bytes of its stream that an atomic job may have unsent when it begins to hand over; Valkey 9. */
    public static final String HANDOVER_BYTES = "slot-migration-max-failover-repl-bytes";
    /** {@code yes}: strings are compressed, in files and in what MIGRATE sends. */
    public static final String RDB_COMPRESSION = "rdbcompression";
    /** {@code disabled}: a full copy that a replica receives goes to a file first, and is loaded from there. */
    public static final String DISKLESS_LOAD = "repl-diskless-load";
    /** Turns a second of the server's clock; 10 unless somebody chose otherwise. */
    public static final String HZ = "hz";
    /** What the server writes into its log; {@code notice} unless somebody chose otherwise. */
    public static final String LOG_LEVEL = "loglevel";
    /** Of how many migrations that have ended the server remembers what it knew; Valkey 9. */
    public static final String PAST_MIGRATIONS = "cluster-slot-migration-log-max-len";
    /** Milliseconds for which the source of an atomic migration pauses writes until the target takes over; Redis 8.4. */
    public static final String WRITE_PAUSE = "cluster-slot-migration-write-pause-timeout";
    public static final String MIN_REPLICAS_TO_WRITE = "min-replicas-to-write";
    /** Milliseconds without an answer until a server takes another one for failed; and how long it takes the cluster for failed when it was cut off. */
    public static final String NODE_TIMEOUT = "cluster-node-timeout";
    public static final String ANNOUNCE_IP = "cluster-announce-ip";
    /** What clients are shown instead of the IP; Valkey. */
    public static final List<String> ANNOUNCE_CLIENT_IPS = List.of("cluster-announce-client-ipv4", "cluster-announce-client-ipv6");
    /** What a server does with writes when its memory is full; any but {@code noeviction} and it drops keys for them. */
    public static final String MAXMEMORY_POLICY = "maxmemory-policy";
    /** {@code yes}: servers replicate with TLS, and migrate slots so. */
    public static final String TLS_REPLICATION = "tls-replication";
    /** {@code yes}: the cluster bus speaks TLS, and no plain text. */
    public static final String TLS_CLUSTER = "tls-cluster";
    public static final String TLS_AUTH_CLIENTS = "tls-auth-clients";
    /** Unless it is {@code off}, a client certificate logs in as the user that it names; Redis 8.8 and Valkey 9.1 have it. */
    public static final String TLS_CERTIFICATE_USER = "tls-auth-clients-user";
    /** {@code yes}: one slot without owner stops the whole cluster. */
    public static final String REQUIRE_FULL_COVERAGE = "cluster-require-full-coverage";

    /** When a server saves by itself; empty where it does not. */
    public static final String SAVE = "save";
    /** {@code yes}: a server whose last save has failed takes no writes. */
    public static final String STOP_WRITES = "stop-writes-on-bgsave-error";
    /** Milliseconds until a failover that was asked for is given up; Valkey since 8.1. */
    public static final String FAILOVER_TIMEOUT = "cluster-manual-failover-timeout";
    /** {@code yes}: statistics by slot are kept; see {@link ServerFaults}. */
    public static final String SLOT_STATS = "cluster-slot-stats-enabled";

    public static final String MAX_CLIENTS = "maxclients";
    public static final String KEYSPACE_EVENTS = "notify-keyspace-events";
    public static final String APPEND_ONLY = "appendonly";
    /** The directory of a server's files. */
    public static final String DIR = "dir";
    /** With {@code save} or {@code nosave}, whether a server saves at its end does not depend on its save points. */
    public static final String SHUTDOWN_ON_SIGTERM = "shutdown-on-sigterm";
    public static final String APPEND_FSYNC = "appendfsync";
    /** The number of databases in cluster mode; Valkey 9. */
    public static final String CLUSTER_DATABASES = "cluster-databases";
    public static final String OUTPUT_BUFFER_LIMIT = "client-output-buffer-limit";
    /** The user with which a replica logs in at its primary. Valkey also knows it by this older name. */
    public static final String PRIMARY_USER = "masteruser";
    /** Limits on clients, as numbers for which 0 means that there is no limit. */
    public static final List<String> CLIENT_LIMITS = List.of("proto-max-bulk-len", "client-query-buffer-limit", "timeout");
    /** Other settings that clients notice, whichever way they differ. */
    public static final List<String> NOTICED = List.of("maxmemory-clients", REQUIRE_FULL_COVERAGE, "cluster-allow-reads-when-down",
            "cluster-preferred-endpoint-type", TLS_AUTH_CLIENTS, MIN_REPLICAS_TO_WRITE);

    /** The settings that a maintenance may change. */
    public static final List<String> CHANGED = List.of(ALLOW_REPLICA_MIGRATION, HANDOVER_BYTES, PAST_MIGRATIONS, WRITE_PAUSE);
    /**
     * The settings that a snapshot records. Version 498532b keeps a node from promotion whichever version took the snapshot, as during an
     * upgrade or after a rollback, and restores only a recorded value.
     */
    public static final List<String> RECORDED = Stream.concat(CHANGED.stream(), Stream.of(REPLICA_NO_FAILOVER)).toList();
    /** What earlier versions gave, to settings that are no longer changed. Their snapshots say what is to be put back. */
    private static final Map<String, Set<String>> GIVEN_BEFORE = Map.of(NODE_TIMEOUT, Set.of("501"),
            HZ, Set.of("499", "19"), LOG_LEVEL, Set.of("warning"), RDB_COMPRESSION, Set.of("no"), DISKLESS_LOAD, Set.of("on-empty-db"),
            REPLICA_NO_FAILOVER, Set.of("yes"), REPL_BACKLOG_SIZE, Set.of(String.valueOf(64L << 20)));
    /** The settings that only earlier versions changed. */
    public static final List<String> CHANGED_BEFORE = GIVEN_BEFORE.keySet().stream().sorted().toList();
    /** All that leaving puts back. */
    public static final List<String> PUT_BACK = Stream.of(CHANGED, CHANGED_BEFORE).flatMap(List::stream).toList();
    /** All that an observation asks for. */
    public static final List<String> READ = Stream.of(PUT_BACK,
            List.of(MIN_REPLICAS_TO_WRITE, ANNOUNCE_IP, MAXMEMORY_POLICY, REQUIRE_FULL_COVERAGE, SLOT_STATS, SAVE, STOP_WRITES,
                    FAILOVER_TIMEOUT, TLS_REPLICATION, TLS_CLUSTER, TLS_CERTIFICATE_USER),
            ANNOUNCE_CLIENT_IPS, CLIENT_LIMITS, NOTICED,
            List.of(MAX_CLIENTS, KEYSPACE_EVENTS, APPEND_ONLY, APPEND_FSYNC, CLUSTER_DATABASES, OUTPUT_BUFFER_LIMIT, PRIMARY_USER),
            List.of(REPLICA_PRIORITY, VALIDITY_FACTOR, DIR, SHUTDOWN_ON_SIGTERM))
            .flatMap(List::stream).distinct().toList();

    private Setting() {
    }

    /** Is it a value that maintenance gives, or gave in an earlier version? */
    public static boolean isOurs(String name, String value) {
        return CHANGED.contains(name) ? value.equals(given(name)) : GIVEN_BEFORE.getOrDefault(name, Set.of()).contains(value);
    }

    /**
     * Returns whether some version would have changed the setting from this value. Only such a value is restored, because anybody who may
     * write ConfigMaps can put another one into a snapshot.
     */
    public static boolean canBeOriginal(String name, String value) {
        return switch (name) {
            case ALLOW_REPLICA_MIGRATION, RDB_COMPRESSION -> value.equals("yes");
            case REPLICA_NO_FAILOVER -> value.equals("no");
            case LOG_LEVEL -> value.equals("notice");
            case DISKLESS_LOAD -> value.equals("disabled");
            case HANDOVER_BYTES, WRITE_PAUSE -> isBetween(value, 0, Long.parseLong(given(name)) - 1);
            case PAST_MIGRATIONS -> isBetween(value, Long.parseLong(given(name)) + 1, Long.MAX_VALUE);
            case REPL_BACKLOG_SIZE -> isBetween(value, 0, (64L << 20) - 1);
            case HZ -> isBetween(value, 0, 498);
            case NODE_TIMEOUT -> isBetween(value, 502, Long.MAX_VALUE);
            default -> false;
        };
    }

    private static boolean isBetween(String value, long least, long most) {
        return value.matches("[0-9]{1,18}") && Long.parseLong(value) >= least && Long.parseLong(value) <= most;
    }

    /** The value that maintenance gives a setting, where it changes it. */
    public static String given(String name) {
        return switch (name) {
            case ALLOW_REPLICA_MIGRATION -> "no";
            // sent in some ms; a number that nobody else writes, so that it is known again
            case HANDOVER_BYTES -> "1000000";
            // enough to see how the last ones went; a number that nobody else writes
            case PAST_MIGRATIONS -> "21";
            // twice the default of cluster-node-timeout; a number that nobody else writes
            case WRITE_PAUSE -> "30001";
            default -> throw new IllegalArgumentException("maintenance does not change " + name);
        };
    }
}
