package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Makes a node the replica of a primary.
 *
 * <p>A replica that gets {@code CLUSTER REPLICATE} for another shard may stand for election before its copy is
 * complete. If the new primary fails meanwhile, the replica wins without the keys of the shard (measured on Redis 7.0
 * to Valkey 9.1). So this class first turns such a replica into an empty primary. A former primary cannot be elected
 * before it has been in sync with its new primary.
 */
final class ReplicaAttachment {
    static final Command RELEASE = Command.of("CLUSTER", "REPLICATE", "NO", "ONE");
    static final Command RESET = Command.of("CLUSTER", "RESET", "SOFT");

    /**
     * The pause between attempts of {@code CLUSTER REPLICATE} after a reset. The node has to learn its new primary in a
     * handshake first, which begins with the next run of clusterCron, within 100 ms.
     */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final int ATTEMPTS = 40;

    private ReplicaAttachment() {}

    /** Attaches the node to the primary, and returns the reply to the final {@code CLUSTER REPLICATE}. */
    static Reply attach(Exchange exchange, Endpoint node, List<NodeRow> rows, NodeId primary) throws ServerException {
        List<Command> replicate = List.of(replicate(primary));
        boolean wasReset = needsDetaching(exchange, node, rows, primary) && !detach(exchange, node);
        if (wasReset) {
            reset(exchange, node, rows);
        }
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

    /**
     * Returns whether a replica must first become an empty primary before it replicates {@code target}. That is needed
     * when it changes to another shard. If it has keys and its present primary has no slots, {@code target} has taken
     * over the same shard, so the replica keeps its keys.
     *
     * @throws ServerException if the replica might have the last copy of its shard's keys
     */
    private static boolean needsDetaching(Exchange exchange, Endpoint node, List<NodeRow> rows, NodeId target)
            throws ServerException {
        Optional<NodeRow> present = rows.stream()
                .filter(NodeRow::myself)
                .findFirst()
                .flatMap(NodeRow::primary)
                .filter(id -> !id.equals(target))
                .flatMap(id -> row(rows, id));
        if (present.isEmpty()
                || row(rows, target).filter(ReplicaAttachment::serves).isEmpty()) {
            return false;
        }
        if (serves(present.get()) || isEmpty(exchange, node)) {
            return true;
        }
        if (!present.get().slots().isEmpty()) {
            throw new ServerException(
                    ServerException.Kind.Refused,
                    node
                            + " may have the last keys of its shard, because it cannot reach its primary. It moves when that shard works");
        }
        return false;
    }

    private static Optional<NodeRow> row(List<NodeRow> rows, NodeId id) {
        return rows.stream().filter(row -> row.id().equals(id)).findFirst();
    }

    private static boolean serves(NodeRow row) {
        return isLinked(row) && !row.slots().isEmpty();
    }

    private static boolean isEmpty(Exchange exchange, Endpoint node) throws ServerException {
        return exchange.with(node, List.of(Command.of("INFO", "keyspace"))).getFirst() instanceof Reply.Text info
                && InfoText.parse(info.text()).keys() == 0;
    }

    private static boolean isLinked(NodeRow row) {
        return !row.myself() && row.linkUp() && !row.failing() && !row.handshake() && !row.addressUnknown();
    }

    /**
     * Turns the replica into an empty primary with {@code CLUSTER REPLICATE NO ONE}, which keeps it a member of the
     * cluster. Returns false if the server refuses that command, which only Valkey 9 has.
     */
    private static boolean detach(Exchange exchange, Endpoint node) throws ServerException {
        return !(exchange.with(node, List.of(RELEASE)).getFirst() instanceof Reply.Failure);
    }

    /**
     * Turns the replica into an empty primary with {@code CLUSTER RESET SOFT}, which makes it forget all other nodes.
     * The reset and a {@code CLUSTER MEET} for each connected node are sent in one pipeline, so the node rejoins the
     * cluster even if the operator is killed. Before that, one MEET with an already known node tests the permission.
     */
    private static void reset(Exchange exchange, Endpoint node, List<NodeRow> rows) throws ServerException {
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
        Refusals.requireOk(node, meetings.getFirst(), replies.getFirst());
        Refusals.requireOk(node, RESET, replies.get(1));
    }

    private static boolean lacksPrimary(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.text().startsWith(Refusals.UNKNOWN_NODE);
    }
}
