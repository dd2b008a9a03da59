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

/** Asks the servers of one cluster what it survives. Nothing here comes from the operator. */
record ServerPlacement(DirectCluster cluster) {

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

    /** Returns the longest of the servers' last forks. A primary answers nothing while it forks for a full copy. */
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

    /** Gives each shard so much data that does not compress. */
    void load(int megabytes) {
        byte[] value = new byte[4000];
        new Random(1).nextBytes(value);
        for (Pod primary : primaries()) {
            DirectCluster.ask(primary, server -> {
                String tag = IntStream.range(0, 1000)
                        .mapToObj(i -> "{" + i + "}")
                        .filter(key -> owns(server, key))
                        .findFirst()
                        .orElseThrow();
                Pipeline pipeline = server.pipelined();
                for (int key = 0; key < LiveTraffic.keys(megabytes); key++) {
                    pipeline.set((tag + key).getBytes(StandardCharsets.US_ASCII), value);
                    if (key % 1000 == 0) {
                        pipeline.sync();
                    }
                }
                pipeline.close();
                return tag;
            });
        }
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
