package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.ground.ClusterClient;
import dev.redismaintenance.ground.RedisCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.Protocol;

/**
 * Creates heavy write load by overwriting large values again and again, one in each slot whose writes the test checks
 * ({@link WriteJournal}). The amount of data does not grow.
 */
final class BulkWrites implements AutoCloseable {
    private static final String VALUE = "x".repeat(10_000);

    private final AtomicLong written = new AtomicLong();
    private final Thread writer;
    private volatile boolean closed;

    BulkWrites(RedisCluster cluster, Duration pause) {
        ClusterClient client =
                new ClusterClient(cluster.pods().stream().map(cluster::address).toList(), cluster.access());
        writer = new Thread(() -> write(client, pause), "bulk-writes");
        writer.setDaemon(true);
        writer.start();
    }

    long written() {
        return written.get();
    }

    private void write(ClusterClient client, Duration pause) {
        List<Integer> slots = WriteJournal.slots();
        try (client) {
            for (int i = 0; !closed; i++) {
                client.call(Protocol.Command.SET, SlotKeys.in(slots.get(i % slots.size()), "bulk"), VALUE)
                        .ifPresentOrElse(answer -> written.incrementAndGet(), client::refresh);
                LockSupport.parkNanos(pause.toNanos());
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            writer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
