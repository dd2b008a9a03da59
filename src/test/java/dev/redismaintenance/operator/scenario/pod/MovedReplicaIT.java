package dev.redismaintenance.operator.scenario.pod;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.repair.PlacementRepairSearch;
import dev.redismaintenance.plan.repair.RepairAdvice;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Tests on real servers that a replica moves to another shard. Either the operator moves the replica, or a user pastes
 * the commands that the operator advises.
 */
class MovedReplicaIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Ground ground = new Ground();
    private final JedisServers servers = new JedisServers();

    @TempDir
    Path bin;

    @AfterEach
    void stop() {
        ground.close();
    }

    /** Creates three shards with a bad placement: each primary shares its worker with its own replica. */
    private RedisCluster cluster(String image) {
        return cluster(image, "worker-2", "worker-3");
    }

    private RedisCluster cluster(String image, String workerOfFourth, String workerOfFifth) {
        RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image(image)
                .primaries(3)
                .replicasPerPrimary(1)
                .layout("worker-1", "worker-2", "worker-3", "worker-1", workerOfFourth, workerOfFifth)
                .args("--cluster-node-timeout", "2000")
                .create();
        cluster.loadData(300_000);
        cluster.awaitPodsReady(PATIENCE);
        return cluster;
    }

    private static <T> T ask(RedisCluster cluster, String pod, Function<Jedis, T> question) {
        try (Jedis server = cluster.jedis(pod)) {
            return question.apply(server);
        }
    }

    private static void delayCopies(RedisCluster cluster, String pod, int seconds) {
        ask(
                cluster,
                pod,
                server -> server.configSet(
                        Map.of("repl-diskless-sync", "yes", "repl-diskless-sync-delay", "" + seconds)));
    }

    private static void attach(JedisServers servers, RedisCluster cluster, String pod, String primary)
            throws ServerException {
        servers.replicate(
                new Endpoint(cluster.ip(pod), cluster.port(pod), ConnectionSettings.PLAIN),
                new NodeId(cluster.nodeId(primary)));
    }

    @Core
    @ParameterizedTest
    @Variants(
            value = {"redis:8.0", "valkey:9.1", "redis:7.0", "redis:8.8", "valkey:8.1"},
            inShortTier = 2)
    void a_moved_replica_is_not_elected_before_it_has_the_keys_of_its_new_shard(String image) throws ServerException {
        try (RedisCluster cluster = cluster(image)) {
            ground.kubelet.kill("cache-3");
            delayCopies(cluster, "cache-0", 60);
            attach(servers, cluster, "cache-4", "cache-0");
            String moved = cluster.nodeId("cache-4");
            String target = cluster.nodeId("cache-0");
            await().atMost(PATIENCE)
                    .until(() -> Stream.of("cache-1", "cache-2")
                            .allMatch(pod -> ask(cluster, pod, Jedis::clusterNodes)
                                    .lines()
                                    .anyMatch(row -> row.startsWith(moved) && row.contains(target))));

            ground.kubelet.kill("cache-0");
            await().atMost(PATIENCE)
                    .until(() -> ask(cluster, "cache-4", Jedis::clusterNodes)
                            .lines()
                            .anyMatch(row -> row.startsWith(target) && row.contains(",fail ")));

            // If the replica were to start an election, it would do so within two seconds.
            await().during(Duration.ofSeconds(4))
                    .atMost(Duration.ofSeconds(6))
                    .until(() -> ask(cluster, "cache-4", server -> server.info("replication"))
                            .contains("role:slave"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster|reset", "cluster|meet"})
    void a_replica_that_may_not_be_detached_stays_in_its_shard(String command) {
        try (RedisCluster cluster = cluster("redis:8.0")) {
            ask(cluster, "cache-4", server -> server.aclSetUser("default", "-" + command));

            ServerException refusal =
                    assertThrows(ServerException.class, () -> attach(servers, cluster, "cache-4", "cache-0"));

            assertEquals(ServerException.Kind.NotPermitted, refusal.kind());
            assertTrue(follows(cluster, "cache-4", "cache-1"));
        }
    }

    @Test
    void a_replica_with_the_last_keys_of_its_shard_stays_there() {
        try (RedisCluster cluster = cluster("redis:8.0")) {
            ask(cluster, "cache-4", server -> server.configSet(Setting.REPLICA_NO_FAILOVER, "yes"));
            String primary = cluster.nodeId("cache-1");
            long keys = ask(cluster, "cache-4", Jedis::dbSize);
            ground.kubelet.kill("cache-1");
            await().atMost(PATIENCE)
                    .until(() -> ask(cluster, "cache-4", Jedis::clusterNodes)
                            .lines()
                            .anyMatch(row -> row.startsWith(primary) && row.contains("disconnected")));

            ServerException refusal =
                    assertThrows(ServerException.class, () -> attach(servers, cluster, "cache-4", "cache-0"));

            assertTrue(refusal.getMessage().contains("the last keys of its shard"), refusal::getMessage);
            assertEquals(keys, ask(cluster, "cache-4", Jedis::dbSize));
        }
    }

    @ParameterizedTest
    @Variants({"redis:8.0", "redis:7.0", "redis:8.8", "valkey:8.1", "valkey:9.1"})
    void the_pasted_swap_moves_its_second_replica_only_when_the_first_is_in_sync(String image) throws Exception {
        try (RedisCluster cluster = cluster(image)) {
            long keys = cluster.keys();
            // Redis itself moves a surplus replica to a primary that has had none for five seconds. The sync is delayed
            // for longer, so that such an unwanted move would have time to happen.
            delayCopies(cluster, "cache-1", 8);
            Process shell = paste(cluster, image, advice());

            await().atMost(PATIENCE).ignoreExceptions().until(() -> follows(cluster, "cache-4", "cache-0"));
            assertTrue(follows(cluster, "cache-3", "cache-1"));
            assertTrue(ask(cluster, "cache-3", server -> server.info("replication"))
                    .contains("master_link_status:up"));

            assertTrue(shell.waitFor(PATIENCE));
            assertEquals(0, shell.exitValue());
            cluster.awaitHealthy(PATIENCE);
            assertEquals(keys, cluster.keys());
            assertEquals(
                    List.of("yes"),
                    List.copyOf(cluster.settings("cache-3", Setting.ALLOW_REPLICA_MIGRATION)
                            .values()));
        }
    }

    @Test
    void the_pasted_commands_give_a_shard_its_first_replica_and_keep_the_servers_from_moving_another()
            throws Exception {
        try (RedisCluster cluster = cluster("valkey:9.1", "worker-3", "worker-2")) {
            servers.letGo(new Endpoint(cluster.ip("cache-3"), cluster.port("cache-3"), ConnectionSettings.PLAIN));
            await().atMost(PATIENCE)
                    .until(() -> view().agreed()
                            && view().ofPod("cache-3").orElseThrow().emptyPrimary());
            Stream.of("cache-1", "cache-2").forEach(pod -> delayCopies(cluster, pod, 8));

            Process shell = paste(cluster, "valkey:9.1", advice());

            assertTrue(shell.waitFor(PATIENCE));
            await().atMost(PATIENCE).until(() -> view().agreed() && !PlacementRepairSearch.isNeeded(view()));
            for (String pod : cluster.pods()) {
                assertEquals(
                        List.of("yes"),
                        List.copyOf(cluster.settings(pod, Setting.ALLOW_REPLICA_MIGRATION)
                                .values()),
                        pod);
            }
        }
    }

    private static boolean follows(RedisCluster cluster, String pod, String primary) {
        return ask(cluster, pod, server -> server.info("replication"))
                .contains("master_host:" + cluster.ip(primary) + "\r");
    }

    private ClusterView view() throws KubernetesException {
        return new ClusterOverview(new Fabric8Kubernetes(ground.client), servers, Runnable::run)
                .look(ground.namespace, pod -> true)
                .view();
    }

    private String advice() throws KubernetesException {
        ClusterView view = view();
        String advice = new RepairAdvice(FailureDomain.WORKER).of(view, PlacementRepairSearch.plan(view, true));
        return advice.split(": ", 2)[1];
    }

    /**
     * Runs the commands in a shell with a fake kubectl. The fake runs the script of {@code kubectl exec} locally, with
     * a client that connects to the named pod.
     */
    private Process paste(RedisCluster cluster, String image, String commands) throws IOException {
        String hosts = cluster.pods().stream()
                .map(pod -> pod + ") HOST=" + cluster.ip(pod) + ";;")
                .collect(Collectors.joining(" "));
        script(
                "kubectl",
                "case $2 in " + hosts
                        + " esac; export HOST; while [ \"$1\" != -- ]; do shift; done; shift; exec timeout 50 \"$@\"");
        script(
                image.replaceFirst(":.*", "-cli"),
                "exec " + dev.redismaintenance.ground.Servers.tool(image) + " -h $HOST \"$@\"");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", commands)
                .redirectErrorStream(true)
                .redirectOutput(bin.resolve("log").toFile());
        shell.environment().merge("PATH", bin.toString(), (rest, first) -> first + ":" + rest);
        return shell.start();
    }

    private void script(String name, String text) throws IOException {
        Files.writeString(bin.resolve(name), "#!/bin/sh\n" + text + "\n");
        assertTrue(bin.resolve(name).toFile().setExecutable(true));
    }
}
