package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.server.Denied;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which commands does maintenance need, and what for? AUTH needs no right. A user with exactly these rights is made by
 * {@code ACL SETUSER <name> on ><password> resetkeys resetchannels -@all}, followed by {@link #aclRules()}; no keys and no channels are
 * needed. Where slots are to move it has {@link #slotAclRules} besides, which let it at all keys.
 */
public enum NeededCommand {
    CLUSTER_NODES("cluster|nodes", "Reads the nodes, their roles and slots.", "CLUSTER", "NODES"),
    CLUSTER_INFO("cluster|info", "Reads the state and the epoch of the cluster.", "CLUSTER", "INFO"),
    INFO("info", "Reads version, modules, memory, disk errors, replication and number of keys.", "INFO", "server"),
    CONFIG_GET("config|get", "Reads the settings that maintenance records and changes, and whether there are several databases.", "CONFIG", "GET", "save"),
    CONFIG_SET("config|set", "Keeps the server in maintenance in its shard, prepares slot migrations, and restores the settings.",
            "CONFIG", "SET", "cluster-replica-no-failover", "no"),
    CLUSTER_FAILOVER("cluster|failover", "Fails over to a replica, and back.", "CLUSTER", "FAILOVER"),
    CLUSTER_REPLICATE("cluster|replicate", "Makes an empty node a replica, and removes the old replica from the shard.",
            "CLUSTER", "REPLICATE", "0000000000000000000000000000000000000000"),
    CLUSTER_RESET("cluster|reset", "Removes a replica from its shard if the server has no CLUSTER REPLICATE NO ONE, also before it joins "
            + "another shard; never sent to a primary.",
            "CLUSTER", "RESET", "SOFT"),
    CLUSTER_MEET("cluster|meet", "Adds a node again that was reset, and tells a node its new address.", "CLUSTER", "MEET", "127.0.0.1", "6379"),
    CLUSTER_FORGET("cluster|forget", "Removes the old ID of a node that lost its disk; never used for a node that runs.",
            "CLUSTER", "FORGET", "0000000000000000000000000000000000000000"),
    ACL_WHOAMI("acl|whoami", "Reads the user of the connection, to check its permissions.", "ACL", "WHOAMI"),
    ACL_DRYRUN("acl|dryrun", "Checks whether the user may run each of these commands, before anything is changed.", "ACL", "DRYRUN", "default", "INFO"),
    CLUSTER_GETSLOTMIGRATIONS(Need.SEE_AT_SOURCE, "cluster|getslotmigrations", "Valkey 9 and later: reads atomic slot migrations, also those of others. No failover may happen during one.",
            "CLUSTER", "GETSLOTMIGRATIONS"),
    CLUSTER_MIGRATION(Need.SEE_AT_TARGET, "cluster|migration", "Redis 8.4 and later: the same, and migrates slots atomically.", "CLUSTER", "MIGRATION", "STATUS", "ALL"),

    CLUSTER_MIGRATESLOTS(Need.MOVE_FROM_SOURCE, "cluster|migrateslots", "Migrates slots atomically.",
            "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "0", "NODE", "0000000000000000000000000000000000000000"),
    CLUSTER_CANCELSLOTMIGRATIONS(Need.MOVE_FROM_SOURCE, "cluster|cancelslotmigrations", "Stops atomic slot migrations; the slots stay.",
            "CLUSTER", "CANCELSLOTMIGRATIONS"),
    CLUSTER_COUNTKEYSINSLOT(Need.MOVE, "cluster|countkeysinslot", "Counts the keys before and after a migration.", "CLUSTER", "COUNTKEYSINSLOT", "0"),
    FUNCTION_LIST(Need.MOVE, "function|list", "Checks whether the target has the functions of the source.", "FUNCTION", "LIST"),
    CLUSTER_SETSLOT(Need.MOVE, "cluster|setslot", "Opens and closes slots that migrate key by key.", "CLUSTER", "SETSLOT", "0", "STABLE"),
    CLUSTER_GETKEYSINSLOT(Need.MOVE, "cluster|getkeysinslot", "Lists the keys of a slot.", "CLUSTER", "GETKEYSINSLOT", "0", "1"),
    MIGRATE(Need.MOVE, "migrate", "Migrates keys.", "MIGRATE", "127.0.0.1", "6379", "key", "0", "1000"),
    RESTORE_ASKING(Need.MOVE, "restore-asking", "Stores migrated keys: the source runs it on the target.", "RESTORE-ASKING", "key", "0", "value"),
    RESTORE(Need.MOVE, "restore", "Stores migrated keys, and marks a slot whose leftover keys are being deleted.", "RESTORE", "key", "0", "value"),
    SELECT(Need.MOVE, "select", "The source runs it on the target. If a server has several databases, each is read.", "SELECT", "0"),
    ASKING(Need.MOVE, "asking", "Accesses keys of a slot that is being imported.", "ASKING"),
    UNLINK(Need.MOVE, "unlink", "Deletes copies that an interrupted migration left, and with allowKeyLoss: Drop the keys for which there is no room.", "UNLINK", "key"),
    SCAN(Need.MOVE, "scan", "Finds the keys of slots with very many keys, and on Redis the slots with streams.", "SCAN", "0"),
    MEMORY_USAGE(Need.MOVE, "memory|usage", "Finds keys that block a server while they migrate.", "MEMORY", "USAGE", "key"),
    TYPE(Need.MOVE, "type", "Reads the type of such a key.", "TYPE", "key");

    /** What a command is needed for. */
    private enum Need {
        EVERYTHING,
        /** Everything too, and only servers whose slots move from the source have it. */
        SEE_AT_SOURCE,
        /** The same where the target fetches them. */
        SEE_AT_TARGET,
        /** Slots that move, on every server. */
        MOVE,
        /** Slots that move, and only servers of this way have it. */
        MOVE_FROM_SOURCE
    }

    private final Need need;
    private final String right;
    private final String sentence;
    private final Command example;

    NeededCommand(String right, String sentence, String... example) {
        this(Need.EVERYTHING, right, sentence, example);
    }

    NeededCommand(Need need, String right, String sentence, String... example) {
        this.need = need;
        this.right = right;
        this.sentence = sentence;
        this.example = Command.of(example);
    }

    /** As ACL rules name it: {@code command} or {@code command|subcommand}. */
    public String right() {
        return right;
    }

    /** What it is needed for. */
    public String sentence() {
        return sentence;
    }

    /** Needed for every maintenance; else only where slots move. */
    public boolean always() {
        return need == Need.EVERYTHING || need == Need.SEE_AT_SOURCE || need == Need.SEE_AT_TARGET;
    }

    /** Servers without it do without it. */
    public boolean mayBeAbsent() {
        return need == Need.SEE_AT_SOURCE || need == Need.SEE_AT_TARGET || need == Need.MOVE_FROM_SOURCE;
    }

    /**
     * All rights that every maintenance needs on servers of this way, as words of {@code ACL SETUSER}: {@code +cluster|nodes +cluster|info ...}.
     * No server lets a command be granted that it does not have (measured).
     */
    public static String aclRules(MoveWay way) {
        return grants(Arrays.stream(values()).filter(c -> c.need == Need.EVERYTHING
                || c.need == Need.SEE_AT_SOURCE && way == MoveWay.ATOMIC_FROM_SOURCE
                || c.need == Need.SEE_AT_TARGET && way == MoveWay.ATOMIC_FROM_TARGET));
    }

    /**
     * The rights that are needed besides where slots move, on servers of this way. Atomic servers need those for moving key by key as well: for slots that somebody left half-way, and where the
     * other end is not atomic.
     */
    public static String slotAclRules(MoveWay way) {
        return Denied.ALL_KEYS + " " + grants(Arrays.stream(values()).filter(c -> c.need == Need.MOVE
                || c.need == Need.MOVE_FROM_SOURCE && way == MoveWay.ATOMIC_FROM_SOURCE));
    }

    private static String grants(Stream<NeededCommand> commands) {
        return commands.map(c -> "+" + c.right).collect(Collectors.joining(" "));
    }

    /** Asks whether the user may run it; runs nothing. Servers check the number of arguments too, so it is a whole command. */
    Command dryRun(String user) {
        return new Command(Stream.concat(Stream.of("ACL", "DRYRUN", user), example.words().stream()).toList());
    }

    public static List<Command> dryRuns(String user) {
        return Arrays.stream(values()).map(c -> c.dryRun(user)).toList();
    }
}
