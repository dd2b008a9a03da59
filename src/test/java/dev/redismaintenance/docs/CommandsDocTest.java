package dev.redismaintenance.docs;

import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.server.reply.NeededCommand;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Is the page of commands, from which people make their accounts, what the operator really runs? */
class CommandsDocTest {
    private static final String SIDE_EFFECTS = """
            ## Side effects

            The commands that are not in this table only read.

            | command | what else it does | what the operator does about it |
            |---|---|---|
            | `CLUSTER FAILOVER` | Pauses the writes of the shard. Can end blocking commands and sharded subscriptions on the old primary. \
            | Waits until the replica is in sync, so that the pause is short. |
            | `CLUSTER REPLICATE` | Replaces the node's keys and functions with those of the shard. \
            | Sends it only to a replica or to a node without keys, and [protects the functions](../takeover.md#functions) of a spare. \
            A replica of another shard is detached first, so that it cannot be elected before its copy. |
            | `CLUSTER REPLICATE NO ONE`, `CLUSTER RESET SOFT` | Delete the replica's keys and functions; users and cached scripts stay. \
            After a reset the node knows no other. | Sends them only to a replica, restores the functions, and adds the node again. |
            | `CLUSTER MEET` | Joins two clusters if the address belongs to another one. | Checks the node ID at the address just before. |
            | `CLUSTER FORGET` | The server ignores that node ID for a minute. | Sends it only for an ID that no server has any more. |
            | `CONFIG SET` | A `CONFIG REWRITE` of yours during the maintenance stores the changed value. \
            | Restores the value of the running server only. |
            | `CLUSTER SETSLOT`, and atomic migration | End the sharded subscriptions of a slot that moves. \
            | [Closes those connections](../clients.md#sharded-subscriptions), so that the clients subscribe again. |
            | `CLIENT KILL` | The client misses messages until it has connected again. \
            | Sends it only by ID, for a connection that has lost a shard channel. |
            | `CLIENT LIST` | Holds up the server while it formats the list. | [Lists only when it can find something](../clients.md#ask-before-the-maintenance). |
            | `CLUSTER MIGRATION IMPORT` | Copies the source's function libraries, and replaces those of the same name. \
            | Migrates key by key if the code differs. Added libraries stay. |
            | `CLUSTER CANCELSLOTMIGRATIONS` | Cancels all migrations of the server. \
            | Waits instead if it sees one that someone else has begun. |
            | `MIGRATE`, `RESTORE` | Publish the keyspace events `del` and `restore`, abort transactions that watch the key, and reset its \
            idle time and access count. Replace a leftover copy on the target. Can make a full target evict keys. \
            | Checks the [memory](../memory.md) of the target. |
            | `UNLINK` | Publishes the keyspace event `del`. | Deletes only leftover copies, or what `allowKeyLoss` permits. |
            | `SCAN` | Can delete keys that have expired. | Nothing. |
            | `BGSAVE` | Forks, and replaces the RDB file. If it fails, the server refuses writes, as after any failed save. \
            | Sends it only to a server with save points and room for the fork, \
            [after slots have arrived](../slot-migration.md#if-a-target-crashes). |
            | `FUNCTION LOAD` | Adds a library. | Never sends `REPLACE`. |
            """;
    @Test
    void the_page_of_needed_commands_is_current() {
        GeneratedDocs.check(Path.of("docs/reference/commands.md"), String.join("\n",
                "# The commands that maintenance runs",
                "",
                "Generated from the code; `CommandsDocTest` fails when it is stale. An account that may run these and nothing else. Servers refuse to",
                "grant what they do not have, so it differs.",
                "",
                "Redis before 8.4, Valkey before 9:",
                "",
                account(MoveWay.KEY_BY_KEY),
                "",
                "Valkey 9 and later:",
                "",
                account(MoveWay.ATOMIC_FROM_SOURCE),
                "",
                "Redis 8.4 and later:",
                "",
                account(MoveWay.ATOMIC_FROM_TARGET),
                "",
                "After an upgrade to one of the later versions the account lacks the last of these rights. The gate `CommandsPermitted` names it, and nothing",
                "is begun or gone on with before it is granted: a failover amid somebody's migration that is not seen may lose its keys.",
                "",
                "A maintenance needs only the commands of its own steps. "
                        + "That of a replica needs no `cluster|failover`, and only a node that changes",
                "its shard needs `cluster|reset`, before Valkey 9.",
"",
"A user without `acl|dryrun` can still hand over: "
                        + "`status.gates` then says that its permissions were not checked,",
                "and a refused command stalls the maintenance until it is granted. "
                        + "Such a user moves no slots and borrows no spare, and its refused",
                "questions appear in the `ACL LOG`.",
                "",
                table(NeededCommand::always),
                "## Keep the account",
                "",
                "`ACL SETUSER` changes the running server only: with its next restart, which a maintenance brings, the account is gone. So have",
                "it in the server's configuration (`user maintenance on ...`, or `--user maintenance on ...` among the arguments), or run the",
                "servers with `aclfile` and send each `ACL SAVE` after `ACL SETUSER`; the file has to be on the pod's volume.",
                "",
                "## Where slots move",
                "",
                "A primary without an eligible replica can only leave with its slots moved to others. For that the account needs more, and access to",
                "every key (`~*`): servers look at key access for `MIGRATE` and its like.",
                "",
                "Every Redis, Valkey before 9:",
                "",
                slots(MoveWay.KEY_BY_KEY),
                "",
                "Valkey 9 and later:",
                "",
                slots(MoveWay.ATOMIC_FROM_SOURCE),
                "",
                table(c -> !c.always()),
                optional(),
                SIDE_EFFECTS));
    }

    private static String optional() {
        Map<String, String> rows = new LinkedHashMap<>();
        Arrays.stream(OptionalPermission.values()).forEach(p -> rows.put(p.right(), p.sentence()));
        return """
                ## Optional permissions

                With these, the operator [compares users and modules, restores functions](../takeover.md),
                [looks after clients](../clients.md), and saves moved keys.
                It asks with `ACL DRYRUN` first, so a missing one adds nothing to the `ACL LOG`.

                ```
                ACL SETUSER maintenance +%s
                ```

                """.formatted(String.join(" +", rows.keySet())) + GeneratedDocs.table("command", "for", rows);
    }

    private static String account(MoveWay way) {
        return "```\nACL SETUSER maintenance on >PASSWORD resetkeys resetchannels -@all " + NeededCommand.aclRules(way) + "\n```";
    }

    private static String slots(MoveWay way) {
        return "```\nACL SETUSER maintenance " + NeededCommand.slotAclRules(way) + "\n```";
    }

    private static String table(Predicate<NeededCommand> which) {
        Map<String, String> rows = new LinkedHashMap<>();
        Arrays.stream(NeededCommand.values()).filter(which).forEach(c -> rows.put(c.right(), c.sentence()));
        return GeneratedDocs.table("command", "for", rows);
    }
}
