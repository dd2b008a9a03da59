package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.TestKubelet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** The real servers of a {@link WorkerLayout}. All clusters share a namespace, so that one maintenance covers them. */
record WorkerServers(WorkerLayout layout, List<RedisCluster> clusters) {
    static final String NAMESPACE = "cache";
    static final int NODE_TIMEOUT_SECONDS = 15;

    private static final Duration HEALTHY = Duration.ofMinutes(2);
    private static final Pattern RECEIVED = Pattern.compile("total_connections_received:(\\d+)");
    private static final Pattern REFUSED_PINGS = Pattern.compile("cmdstat_ping:.*rejected_calls=(\\d+)");

    /** The servers run until the kubelet is closed. */
    static WorkerServers create(KubernetesClient client, TestKubelet kubelet, WorkerLayout layout) {
        return new WorkerServers(
                layout,
                IntStream.range(0, layout.clusters())
                        .mapToObj(i -> RedisCluster.on(client, kubelet)
                                .namespace(NAMESPACE)
                                .name("cache" + i)
                                .image(Population.IMAGE)
                                .primaries(layout.shards())
                                .replicasPerPrimary(1)
                                .layout(layout.workers(i).toArray(String[]::new))
                                .args(
                                        "--save",
                                        "",
                                        "--cluster-node-timeout",
                                        String.valueOf(NODE_TIMEOUT_SECONDS * 1000))
                                .args("--repl-diskless-sync-delay", "0")
                                .args("--user", "default", "on", "nopass", "~*", "&*", "+@all", "-ping")
                                .create())
                        .toList());
    }

    /** Returns each cluster's roles and slots, once it is healthy. */
    List<Placement> placements() {
        clusters.forEach(cluster -> cluster.awaitHealthy(HEALTHY));
        return clusters.stream().map(RedisCluster::placement).toList();
    }

    /**
     * Returns the pods on the maintained worker whose servers are primaries. This check opens one connection to each
     * pod on that worker.
     */
    List<String> primariesOnTheWorker() {
        return IntStream.range(0, clusters.size())
                .boxed()
                .flatMap(i -> primariesOnTheWorker(clusters.get(i), layout.workers(i)).stream())
                .toList();
    }

    private static List<String> primariesOnTheWorker(RedisCluster cluster, List<String> workers) {
        return IntStream.range(0, workers.size())
                .filter(ordinal -> workers.get(ordinal).equals(WorkerLayout.WORKER))
                .mapToObj(cluster.pods()::get)
                .filter(pod -> isPrimary(cluster, pod))
                .toList();
    }

    private static boolean isPrimary(RedisCluster cluster, String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return jedis.role().get(0).equals("master");
        }
    }

    /**
     * Returns how many connections the operator has opened to the servers so far, plus those of the benchmark itself.
     *
     * <p>The servers' total also includes readiness probes and replicas. Each of these sends one PING on connecting,
     * and the operator sends none to a healthy server, so the PINGs are subtracted. The ACL refuses PING, which probes
     * and replicas tolerate. Counting only refused PINGs leaves out those in the replication stream.
     */
    long connections() {
        return clusters.stream()
                .flatMap(cluster -> cluster.pods().stream().map(pod -> statistics(cluster, pod)))
                .mapToLong(info -> number(RECEIVED, info) - number(REFUSED_PINGS, info))
                .sum();
    }

    private static String statistics(RedisCluster cluster, String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return new String(
                    (byte[]) jedis.sendCommand(Protocol.Command.INFO, "stats", "commandstats"), StandardCharsets.UTF_8);
        }
    }

    private static long number(Pattern field, String info) {
        return Long.parseLong(field.matcher(info)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("INFO has no " + field))
                .group(1));
    }
}
