package dev.redismaintenance.operator.support;

import dev.redismaintenance.ground.RedisCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientAttributeOption;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/**
 * Writes one key 20 times a second, beginning at one server. The client keeps its connection to that first server open,
 * as real client libraries do.
 */
public final class RedirectedClient implements AutoCloseable {
    private final Jedis first;
    private final String key;
    private final AtomicLong redirections = new AtomicLong();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile boolean follows;

    /**
     * Connects to the pod and begins to write.
     *
     * @param from the loopback address from which the client connects
     * @param follows whether the client stops writing to the first server after the first redirection
     */
    public RedirectedClient(RedisCluster cluster, String pod, String from, String library, boolean follows) {
        this.key = keyOf(cluster, pod);
        this.follows = follows;
        this.first = new Jedis(() -> connect(cluster.address(pod), from));
        // Redis 7.0 has no CLIENT SETINFO
        if (!first.info("server").contains("redis_version:7.0")) {
            first.clientSetInfo(ClientAttributeOption.LIB_NAME, library);
            first.clientSetInfo(ClientAttributeOption.LIB_VER, "6.6.0");
        }
        first.set(key, "1");
        timer.scheduleWithFixedDelay(this::write, 0, 50, TimeUnit.MILLISECONDS);
    }

    /** Returns a key or channel in a slot of the primary. */
    public static String keyOf(RedisCluster cluster, String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return IntStream.range(0, 1000)
                    .mapToObj(n -> "{" + n + "}client")
                    .filter(key -> owns(jedis, key))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static boolean owns(Jedis jedis, String key) {
        try {
            jedis.exists(key);
            return true;
        } catch (JedisRedirectionException e) {
            return false;
        }
    }

    private static Socket connect(HostAndPort server, String from) {
        try {
            return new Socket(server.getHost(), server.getPort(), InetAddress.getByName(from), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write() {
        try {
            if (!follows || redirections.get() == 0) {
                first.set(key, "1");
            }
        } catch (JedisRedirectionException e) {
            redirections.incrementAndGet();
        }
    }

    public long redirections() {
        return redirections.get();
    }

    public void refreshSlotMap() {
        follows = true;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        Awaitility.await().until(timer::isTerminated);
        first.disconnect();
    }
}
