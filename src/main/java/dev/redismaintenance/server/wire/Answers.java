package dev.redismaintenance.server.wire;

import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisDataException;

/** Reads the answers of a {@link Line} as what was asked for; what is an error, or has another form, is thrown. */
public final class Answers {
    private Answers() {
    }

    public static InfoText info(Line line, String... sections) throws ServerException {
        return InfoText.parse(text(line, "INFO", line.ask(Stream.concat(Stream.of("INFO"), Stream.of(sections)).toArray(String[]::new))));
    }

    /** Returns the sections that {@link InfoText#memory} needs, and the counts of evicted and expired keys. */
    public static InfoText memory(Line line) throws ServerException {
        return info(line, "memory", "stats", "replication", "keyspace");
    }

    public static List<NodeRow> nodes(Line line) throws ServerException {
        try {
            return line.nodesParser().parse(text(line, "CLUSTER NODES", line.ask("CLUSTER", "NODES")));
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(line.server(), e);
        }
    }

    /** Returns the server's own line among the lines of its {@code CLUSTER NODES}. */
    public static NodeRow own(Line line, List<NodeRow> rows) throws ServerException {
        return rows.stream().filter(NodeRow::myself).findFirst()
                .orElseThrow(() -> new ServerException(Kind.Refused, line.server() + " has no line of itself in CLUSTER NODES"));
    }

    /** Sends the command, and returns its answer unless that is an error. */
    public static Reply reply(Line line, Command command) throws ServerException {
        Reply reply = Reply.of(line.ask(command.words().toArray(String[]::new)));
        if (reply instanceof Reply.Failure failure) {
            throw Refusals.of(line.server(), command, failure);
        }
        return reply;
    }

    public static Map<String, String> settings(Line line, String... names) throws ServerException {
        List<?> items = list(line, "CONFIG GET", line.ask(Stream.concat(Stream.of("CONFIG", "GET"), Stream.of(names)).toArray(String[]::new)));
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            settings.put(text(line, "CONFIG GET", items.get(i)), text(line, "CONFIG GET", items.get(i + 1)));
        }
        return settings;
    }

    public static String text(Line line, String what, Object answer) throws ServerException {
        return new String(expect(byte[].class, line, what, answer), StandardCharsets.UTF_8);
    }

    public static long number(Line line, String what, Object answer) throws ServerException {
        return expect(Long.class, line, what, answer);
    }

    public static List<?> list(Line line, String what, Object answer) throws ServerException {
        return expect(List.class, line, what, answer);
    }

    public static List<byte[]> keys(Line line, String what, Object answer) throws ServerException {
        List<byte[]> keys = new ArrayList<>();
        for (Object key : list(line, what, answer)) {
            keys.add(expect(byte[].class, line, what, key));
        }
        return keys;
    }

    private static <T> T expect(Class<T> form, Line line, String what, Object answer) throws ServerException {
        if (!form.isInstance(answer)) {
            throw unexpected(line, Command.of(what), answer);
        }
        return form.cast(answer);
    }

    /** What an answer means that is an error, or has another form than what was asked for. It is not shown: it may hold a password. */
    public static ServerException unexpected(Line line, Command asked, Object answer) {
        if (answer instanceof JedisDataException error) {
            return Refusals.of(line.server(), asked, new Reply.Failure(String.valueOf(error.getMessage())));
        }
        return new ServerException(Kind.Refused, line.server() + " answered " + asked + " in a form that is not known");
    }
}
