package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.node.Setting;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Computes a hash of a server's {@code CLUSTER NODES}, its replication links, and the settings that a maintenance
 * changes. By comparing two hashes, the operator sees cheaply whether any of these has changed.
 */
public final class TopologyDigest {
    public static final List<Command> COMMANDS = List.of(
            Command.of("CLUSTER", "NODES"),
            Command.of("INFO", "replication"),
            Command.of("CONFIG", "GET", Setting.REPLICA_NO_FAILOVER, Setting.ALLOW_REPLICA_MIGRATION));
    /** Matches the times of ping and pong in each line of CLUSTER NODES. */
    private static final String PING_AND_PONG = "(?m)^((?:\\S+ ){4})\\S+ \\S+ ";

    private TopologyDigest() {}

    public static String of(List<Reply> replies) {
        String nodes = text(replies.get(0)).replaceAll(PING_AND_PONG, "$1");
        String links = Arrays.stream(text(replies.get(1)).split("\\r?\\n"))
                .filter(line -> line.startsWith("role:")
                        || line.startsWith("master_link_status:")
                        || line.startsWith("connected_slaves:"))
                .collect(Collectors.joining("\n"));
        return UUID.nameUUIDFromBytes((nodes + links + replies.get(2)).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String text(Reply reply) {
        return reply instanceof Reply.Text text ? text.text() : String.valueOf(reply);
    }
}
