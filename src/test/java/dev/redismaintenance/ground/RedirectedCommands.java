package dev.redismaintenance.ground;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/**
 * A cluster client for one thread and any database. It repeats a command only after a redirection, so the cluster applies
 * each command exactly once.
 */
public final class RedirectedCommands implements AutoCloseable {
    private static final int MOST_REDIRECTIONS = 1000;
    private static final int TIMEOUT_MILLIS = 20_000;

    private final int database;
    private final Map<HostAndPort, Jedis> connections = new HashMap<>();
    private HostAndPort server;

    public RedirectedCommands(HostAndPort first, int database) {
        this.database = database;
        this.server = first;
    }

    /** Returns hash tags of slots that the server owns. */
    public static List<String> tagsOn(Jedis owner, int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "{" + i + "}")
                .filter(tag -> serves(owner, tag))
                .limit(count)
                .toList();
    }

    private static boolean serves(Jedis server, String key) {
        try {
            server.exists(key);
            return true;
        } catch (JedisMovedDataException _) {
            return false;
        }
    }

    /** Returns the answer as a text, a number, a list of these, or null. */
    public Object send(Object... words) {
        byte[] command = bytes(words[0]);
        byte[][] arguments =
                Arrays.stream(words).skip(1).map(RedirectedCommands::bytes).toArray(byte[][]::new);
        boolean asking = false;
        for (int i = 0; i < MOST_REDIRECTIONS; i++) {
            Jedis connection = connections.computeIfAbsent(server, this::connect);
            try {
                if (asking) {
                    connection.asking();
                }
                return decoded(connection.sendCommand(() -> command, arguments));
            } catch (JedisRedirectionException redirection) {
                server = redirection.getTargetNode();
                asking = redirection instanceof JedisAskDataException;
            }
        }
        throw new AssertionError("the redirections of " + words[0] + " do not end");
    }

    private Jedis connect(HostAndPort address) {
        Jedis connection = new Jedis(address.getHost(), address.getPort(), TIMEOUT_MILLIS);
        if (database != 0) {
            connection.select(database);
        }
        return connection;
    }

    private static byte[] bytes(Object word) {
        return word.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Object decoded(Object answer) {
        return switch (answer) {
            case byte[] text -> new String(text, StandardCharsets.ISO_8859_1);
            case List<?> items ->
                items.stream().map(RedirectedCommands::decoded).toList();
            case null, default -> answer;
        };
    }

    @Override
    public void close() {
        connections.values().forEach(Jedis::close);
    }
}
