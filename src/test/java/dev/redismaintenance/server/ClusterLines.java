package dev.redismaintenance.server;

import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.util.JedisClusterCRC16;

/** What is a client answered in the end that follows redirections and tries again where it is told to? Not for several threads. */
final class ClusterLines implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(1);
    /** A slot that stays half-way must not hold a test for ever. */
    private static final int TRIES = 20_000;

    private final Map<String, Line> lines = new HashMap<>();
    private final Map<Integer, String> owner = new HashMap<>();
    private final String first;
    private long halfWay;

    ClusterLines(List<LocalServer> servers) throws ServerException {
        for (LocalServer server : servers) {
            lines.put(server.address(), new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10)).open(server.endpoint()));
        }
        first = servers.get(0).address();
    }

    /** @param key of the slot that all keys of the command are in */
    Reply ask(String key, String... words) throws ServerException {
        int slot = JedisClusterCRC16.getSlot(key);
        for (int tries = 1; ; tries++) {
            Reply answer = Reply.of(lines.get(owner.getOrDefault(slot, first)).ask(words));
            if (answer instanceof Reply.Failure other && other.is("ASK")) {
                halfWay++;
                answer = Reply.of(lines.get(address(other)).askAll(List.of(Line.words("ASKING"), Line.words(words))).get(1));
            }
            if (tries < TRIES && answer instanceof Reply.Failure moved && moved.is("MOVED")) {
                owner.put(slot, address(moved));
            } else if (tries < TRIES && answer instanceof Reply.Failure later && later.is("TRYAGAIN")) {
                halfWay++;
                LockSupport.parkNanos(PAUSE.toNanos());
            } else {
                return answer;
            }
        }
    }

    /** How often it was told {@code ASK} or {@code TRYAGAIN}, as happens only where a slot moves key by key. */
    long halfWay() {
        return halfWay;
    }

    private static String address(Reply.Failure redirection) {
        String to = redirection.text().split(" ")[2];
        return to.substring(0, to.lastIndexOf(':'));
    }

    @Override
    public void close() {
        lines.values().forEach(Line::close);
    }
}
