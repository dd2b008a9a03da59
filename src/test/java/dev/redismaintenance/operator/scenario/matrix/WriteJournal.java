package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.ground.ClusterClient;
import dev.redismaintenance.ground.RedisCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;

/**
 * Writes to the cluster continuously, and records when and by which server each write was acknowledged. Each write
 * appends a new number to a list, so a later write cannot hide a lost write.
 */
final class WriteJournal implements AutoCloseable {
    private static final int LISTS = 96;
    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    record Write(String key, long number, HostAndPort server, Instant acknowledged) {}

    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final List<Thread> writers = new ArrayList<>();
    private volatile boolean closed;

    /** Starts one writer for each shard, so that a shard that is down does not stop the writes to the others. */
    WriteJournal(RedisCluster cluster, int shards, Duration pause) {
        List<HostAndPort> seeds = cluster.pods().stream().map(cluster::address).toList();
        for (int shard = 0; shard < shards; shard++) {
            List<String> keys = slots().subList(shard * LISTS / shards, (shard + 1) * LISTS / shards).stream()
                    .map(slot -> SlotKeys.in(slot, "journal"))
                    .toList();
            ClusterClient client = new ClusterClient(seeds, cluster.access());
            Thread writer = new Thread(() -> write(client, keys, pause), "journal-" + shard);
            writer.setDaemon(true);
            writers.add(writer);
            writer.start();
        }
    }

    /** Returns the hash slots of the Redis lists that this class writes to. They are spread evenly over all slots. */
    static List<Integer> slots() {
        return IntStream.range(0, LISTS)
                .mapToObj(i -> (2 * i + 1) * SlotKeys.SLOTS / (2 * LISTS))
                .toList();
    }

    List<Write> writes() {
        return List.copyOf(writes);
    }

    boolean hasWrittenEveryList() {
        return writes.stream().map(Write::key).distinct().count() == LISTS;
    }

    private void write(ClusterClient client, List<String> keys, Duration pause) {
        try (client) {
            for (int number = 0; !closed; number++) {
                String key = keys.get(number % keys.size());
                Optional<ClusterClient.Answer> answer =
                        client.call(Protocol.Command.RPUSH, key, String.valueOf(number));
                if (answer.isPresent()) {
                    writes.add(new Write(key, number, answer.get().server(), Instant.now()));
                } else {
                    client.refresh();
                }
                LockSupport.parkNanos((answer.isPresent() ? pause : AFTER_FAILURE).toNanos());
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        for (Thread writer : writers) {
            try {
                writer.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
