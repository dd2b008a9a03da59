package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes a node the replica of a primary.
 *
 * <p>A replica that gets {@code CLUSTER REPLICATE} for another shard may stand for election before its copy is complete. If the new primary
 * fails meanwhile, the replica wins without the keys of the shard (measured on Redis 7.0 to Valkey 9.1). So such a replica becomes an empty
 * primary first. It then cannot be elected before it has been in sync.
 */
final class ReplicaAttachment {
    static final Command RELEASE = Command.of("CLUSTER", "REPLICATE", "NO", "ONE");
    static final Command RESET = Command.of("CLUSTER", "RESET", "SOFT");

    /** A handshake begins with the next run of clusterCron, which is 100 ms away at most. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final int ATTEMPTS = 40;

    private ReplicaAttachment() {}

    /** Returns the answer to the last command, which is {@link #replicate}. */
    static Reply attach(Exchange exchange, Endpoint node, List<NodeRow> rows, NodeId primary) throws ServerException {
        List<Command> replicate = List.of(replicate(primary));
        boolean wasReset = leavesLivingShard(rows, primary) && !release(exchange, node) && reset(exchange, node, rows);
        Reply reply = exchange.with(node, replicate).getFirst();
        for (int attempt = 1; wasReset && attempt < ATTEMPTS && lacksPrimary(reply); attempt++) {
            LockSupport.parkNanos(PAUSE.toNanos());
            reply = exchange.with(node, replicate).getFirst();
        }
        return reply;
    }

    static Command replicate(NodeId primary) {
        return Command.of("CLUSTER", "REPLICATE", primary.value());
    }

    static Command meet(String host, int port, int busPort) {
        return busPort == port + NodeRow.BUS
                ? Command.of("CLUSTER", "MEET", host, String.valueOf(port))
                : Command.of("CLUSTER", "MEET", host, String.valueOf(port), String.valueOf(busPort));
    }

    /** The replica of a failed primary may have the last keys of its shard, so it is never reset. */
    private static boolean leavesLivingShard(List<NodeRow> rows, NodeId target) {
        Optional<NodeId> present =
                rows.stream().filter(NodeRow::myself).findFirst().flatMap(NodeRow::primary);
        Predicate<NodeId> serves = id -> rows.stream()
                .anyMatch(row ->
                        row.id().equals(id) && isLinked(row) && !row.slots().isEmpty());
        return present.filter(id -> !id.equals(target)).filter(serves).isPresent() && serves.test(target);
    }

    private static boolean isLinked(NodeRow row) {
        return !row.myself() && row.linkUp() && !row.failing() && !row.handshake() && !row.addressUnknown();
    }

    /** Returns false unless the server has this command, with which it stays a member: Valkey 9. */
    private static boolean release(Exchange exchange, Endpoint node) throws ServerException {
        return !(exchange.with(node, List.of(RELEASE)).getFirst() instanceof Reply.Failure);
    }

    /**
     * Returns false if the Redis user may not reset the node or join it again. The commands travel together, so the node stays a member
     * also if the operator is killed. The first MEET, with a node that is known already, only tests the permission.
     */
    private static boolean reset(Exchange exchange, Endpoint node, List<NodeRow> rows) throws ServerException {
        List<Command> meetings = rows.stream()
                .filter(ReplicaAttachment::isLinked)
                .map(row -> meet(row.address().host(), row.address().port(), row.busPort()))
                .toList();
        List<Command> commands =
                Stream.concat(Stream.of(RESET), meetings.stream()).toList();
        List<Reply> replies = exchange.with(
                node,
                meetings.subList(0, 1),
                first -> first.getFirst() instanceof Reply.Failure ? List.of() : commands);
        return replies.size() > 1 && !(replies.get(1) instanceof Reply.Failure);
    }

    private static boolean lacksPrimary(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.text().startsWith("ERR Unknown node");
    }
}
