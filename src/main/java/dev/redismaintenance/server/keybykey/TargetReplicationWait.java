package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a slot migration wait until the target's replicas have the moved keys. {@code MIGRATE} deletes a key at the
 * source as soon as the target has it. So a failover of the target loses every moved key that its replica lacks,
 * however long ago that key was written. Valkey waits for its replicas in each {@code SETSLOT}, but Redis does not.
 *
 * <p>This class asks the replicas directly for their offsets. They report to their primary only once a second, and
 * {@code WAIT} covers only the writes of its own connection.
 */
final class TargetReplicationWait implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(1);

    private final Line target;
    private final Listener listener;
    private final List<Line> replicas = new ArrayList<>();

    TargetReplicationWait(Fan target, Order order, Listener listener, Exchange exchange) throws ServerException {
        this.target = target.first();
        this.listener = listener;
        List<NodeRow> rows = target.successorForgetsOpenSlots() ? Answers.nodes(this.target) : List.of();
        rows.stream()
                .filter(row -> !row.failing()
                        && row.primary().equals(Optional.of(order.transfer().to())))
                .flatMap(row -> Optional.ofNullable(order.members().get(row.id())).stream())
                .forEach(replica -> connect(replica, exchange).ifPresent(replicas::add));
    }

    /** A replica that does not answer is left out, since a move must not depend on a server that is down. */
    private static Optional<Line> connect(Endpoint replica, Exchange exchange) {
        try {
            return Optional.of(exchange.open(replica));
        } catch (ServerException down) {
            return Optional.empty();
        }
    }

    /**
     * Waits until the replicas have reached the target's present replication offset. If a replica still lags after
     * {@link #PATIENCE}, returns the error with which the migration pauses.
     */
    Optional<ServerException> awaitCopy() throws ServerException {
        if (replicas.isEmpty()) {
            return Optional.empty();
        }
        long offset = Answers.info(target, "replication").requiredNumber("master_repl_offset");
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (Line replica : List.copyOf(replicas)) {
            while (isBehind(replica, offset)) {
                if (listener.stopped()) {
                    return Optional.empty();
                }
                if (System.nanoTime() - end > 0) {
                    return Optional.of(new ServerException(
                            ServerException.Kind.Refused,
                            "replica " + replica.server() + " lags behind " + target.server()
                                    + ", so a failover would lose the keys that move there. The migration "
                                    + "continues when it has caught up"));
                }
                LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            }
        }
        return Optional.empty();
    }

    private boolean isBehind(Line replica, long offset) {
        try {
            InfoText info = Answers.info(replica, "replication");
            return info.field("master_link_status").equals(Optional.of("up"))
                    && info.number("slave_repl_offset").orElse(offset) < offset;
        } catch (ServerException down) {
            replicas.remove(replica);
            replica.close();
            return false;
        }
    }

    @Override
    public void close() {
        replicas.forEach(Line::close);
    }
}
