package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Many {@code SETSLOT} at once to one server. A pipeline costs one flush of nodes.conf for all of them (servers' code: it is written
 * before the answers are sent). But a Valkey that has replicas holds the connection at each {@code SETSLOT} until they have
 * confirmed it: measured for 64 in one pipeline 33 to 100 ms (valkey 8.1 and 9.1, one replica), and 2 to 3 ms for one on each of 32
 * connections. So there the commands go over several connections; elsewhere (64 in one pipeline take 0.3 to 1.8 ms) over one.
 *
 * <p>A connection that is held carries one command at a time. Valkey 9.1.0 does not run a command whose second half arrives meanwhile,
 * until the client sends more (measured; valkey-io/valkey#4531).
 */
final class Fan implements AutoCloseable {
    private static final int WIDTH = 8;

    private final List<Line> lines = new ArrayList<>();
    private boolean valkey;
    private boolean replicas;

    private Fan() {
    }

    /** As wide as this server needs it. */
    static Fan open(Exchange exchange, Endpoint server, Duration readTimeout) throws ServerException {
        Fan fan = new Fan();
        try {
            fan.lines.add(exchange.open(server, readTimeout));
            fan.look();
            if (fan.valkey && fan.replicas) {
                while (fan.lines.size() < WIDTH) {
                    fan.lines.add(exchange.open(server, readTimeout));
                }
            }
            return fan;
        } catch (ServerException e) {
            fan.close();
            throw e;
        }
    }

    private void look() throws ServerException {
        InfoText info = Answers.info(first(), "server", "replication");
        valkey = info.flavour().equals("valkey");
        replicas = info.number("connected_slaves").orElse(0L) > 0;
    }

    /** Whoever takes over from a Redis does not know which slots it had open (measured, 7.0 and 8.0); Valkey tells its replicas. */
    boolean successorForgetsOpenSlots() {
        return !valkey && replicas;
    }

    /** Keys of slots that it does not own; Valkey deletes them when it is promoted (servers' code). */
    boolean keepsKeysOfOthers() {
        return !valkey;
    }

    /** The one for all other questions. */
    Line first() {
        return lines.get(0);
    }

    Endpoint server() {
        return first().server();
    }

    /** One answer for each command, in their order; the commands themselves in any order. */
    List<Object> askAll(List<byte[][]> commands) throws ServerException {
        if (lines.size() == 1) {
            return first().askAll(commands);
        }
        List<Object> answers = new ArrayList<>();
        for (int from = 0; from < commands.size(); from += lines.size()) {
            int width = Math.min(lines.size(), commands.size() - from);
            for (int line = 0; line < width; line++) {
                lines.get(line).send(Collections.singletonList(commands.get(from + line)));
            }
            for (int line = 0; line < width; line++) {
                answers.addAll(lines.get(line).receive(1));
            }
        }
        return Collections.unmodifiableList(answers);
    }

    @Override
    public void close() {
        lines.forEach(Line::close);
    }
}
