package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Many {@code SETSLOT} at once to one server. A pipeline costs one flush of nodes.conf for all of them (servers' code: it is written
 * before the answers are sent). But a Valkey that has replicas holds the connection at each {@code SETSLOT} until they have
 * confirmed it: measured for 64 in one pipeline 33 to 100 ms (valkey 8.1 and 9.1, one replica), and 2 to 3 ms for one on each of 32
 * connections. So there the commands go over several connections; elsewhere (64 in one pipeline take 0.3 to 1.8 ms) over one.
 */
final class Fan implements AutoCloseable {
    private static final int WIDTH = 8;
    /**
     * Ten commands of at most 103 bytes fit into one TCP segment, so they arrive together. Valkey 9.1.0 stops within a pipeline whose
     * end arrives while it holds the connection (measured; valkey-io/valkey#4531). One command at a time halves the speed of a move.
     */
    private static final int PER_WRITE = 10;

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
        int atOnce = lines.size() * PER_WRITE;
        List<Object> answers = new ArrayList<>();
        for (int from = 0; from < commands.size(); from += atOnce) {
            answers.addAll(askInParallel(commands.subList(from, Math.min(commands.size(), from + atOnce))));
        }
        return Collections.unmodifiableList(answers);
    }

    private List<Object> askInParallel(List<byte[][]> commands) throws ServerException {
        int width = Math.min(lines.size(), commands.size());
        for (int line = 0; line < width; line++) {
            lines.get(line).send(share(commands, line, width));
        }
        Object[] answers = new Object[commands.size()];
        for (int line = 0; line < width; line++) {
            List<Object> some = lines.get(line).receive(share(commands, line, width).size());
            for (int i = 0; i < some.size(); i++) {
                answers[line + i * width] = some.get(i);
            }
        }
        return Arrays.asList(answers);
    }

    private static List<byte[][]> share(List<byte[][]> commands, int line, int width) {
        return IntStream.iterate(line, i -> i < commands.size(), i -> i + width).mapToObj(commands::get).toList();
    }

    @Override
    public void close() {
        lines.forEach(Line::close);
    }
}
