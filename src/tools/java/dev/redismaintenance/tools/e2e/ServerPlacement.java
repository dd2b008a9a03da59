package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.server.reply.InfoText;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;

/**
 * Loads data into one cluster, and finds out whether the cluster survives the loss of a worker. The class asks only the
 * servers, so its answers are independent of the operator.
 */
record ServerPlacement(DirectCluster cluster) {
    static final int LARGE_SHARD_MEGABYTES = 1000;

    /** The memory and the disk for a server of a large shard. A full copy adds a fork or a file to the data. */
    static final String LARGE_SHARD_ROOM = "3Gi";

    private static final int KEYS_PER_BATCH = 1000;

    /** Returns why the loss of one worker would cost a shard or the majority, or why that is not known yet. */
    Optional<String> risk() {
        try {
            return cluster.healthProblem().or(this::riskOfHealthyCluster);
        } catch (JedisException e) {
            return Optional.of("a server does not answer: " + e.getMessage());
        }
    }

    private Optional<String> riskOfHealthyCluster() {
        Map<String, List<Pod>> shards =
                cluster.pods().stream().collect(Collectors.groupingBy(ServerPlacement::primaryOf));
        List<String> workers = cluster.pods().stream()
                .filter(pod -> shards.containsKey(pod.getStatus().getPodIP()))
                .map(pod -> pod.getSpec().getNodeName())
                .toList();
        return shards.values().stream()
                .filter(pods -> pods.stream()
                                .map(pod -> pod.getSpec().getNodeName())
                                .distinct()
                                .count()
                        < 2)
                .map(pods -> "the shard of " + pods.getFirst().getMetadata().getName() + " is on one worker")
                .findFirst()
                .or(() -> workers.stream()
                        .filter(worker -> 2 * Collections.frequency(workers, worker) >= workers.size())
                        .map(worker -> worker + " has too many primaries")
                        .findFirst());
    }

    /** Returns the address of the primary of the pod's shard. */
    static String primaryOf(Pod pod) {
        return DirectCluster.ask(pod, server -> server.info("replication"))
                .lines()
                .filter(line -> line.startsWith("master_host:"))
                .map(line -> line.substring(line.indexOf(':') + 1))
                .findFirst()
                .orElse(pod.getStatus().getPodIP());
    }

    List<Pod> primaries() {
        return cluster.pods().stream()
                .filter(pod -> primaryOf(pod).equals(pod.getStatus().getPodIP()))
                .toList();
    }

    /**
     * Each server reports the duration of its last fork, and this method returns the longest duration. A primary
     * answers nothing while it forks for a full copy.
     */
    Duration longestFork() {
        return cluster.pods().stream()
                .map(pod -> InfoText.parse(DirectCluster.ask(pod, server -> server.info("stats")))
                        .requiredNumber("latest_fork_usec"))
                .map(micros -> Duration.of(micros, ChronoUnit.MICROS))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    long keys() {
        return primaries().stream()
                .mapToLong(pod -> DirectCluster.ask(pod, Jedis::dbSize))
                .sum();
    }

    /** Gives each shard this much data that does not compress, and returns the number of new keys in all shards. */
    long load(int megabytesPerShard) {
        int keys = LiveTraffic.keys(megabytesPerShard);
        long loaded = 0;
        for (Pod primary : primaries()) {
            loaded += DirectCluster.ask(primary, server -> load(server, keys));
        }
        return loaded;
    }

    private static int load(Jedis primary, int keys) {
        byte[] value = new byte[4000];
        new Random(1).nextBytes(value);
        String prefix = IntStream.range(0, 1000)
                .mapToObj(tag -> "data:{" + tag + "}")
                .filter(key -> owns(primary, key))
                .findFirst()
                .orElseThrow();
        try (Pipeline pipeline = primary.pipelined()) {
            for (int key = 1; key <= keys; key++) {
                pipeline.set((prefix + key).getBytes(StandardCharsets.US_ASCII), value);
                if (key % KEYS_PER_BATCH == 0) {
                    // A replica that falls behind by more than its output buffer (256 MB) would need a full copy.
                    pipeline.waitReplicas(1, 1000);
                    pipeline.sync();
                }
            }
        }
        return keys;
    }

    private static boolean owns(Jedis server, String key) {
        try {
            server.exists(key);
            return true;
        } catch (JedisMovedDataException e) {
            return false;
        }
    }
}
