package dev.redismaintenance.operator.scenario.machine;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.operator.support.ChartRelease;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.OptedInPod;
import dev.redismaintenance.tier.Variants;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** All pods of a protected cluster restart with new addresses. The chart's operator connects the real servers again. */
class ReconnectionAtRestIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:7.0"})
    void the_cluster_serves_again_with_its_keys_and_roles(String image) throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .image(image)
                        .args("--cluster-node-timeout", "5000", "--appendonly", "yes")
                        .layout("worker-1", "worker-2", "worker-3", "worker-3", "worker-1", "worker-2")
                        .pods(OptedInPod::of)
                        .create();
                ChartRelease release = new ChartRelease(ground, "automatic: { webhook: { enabled: false } }\n")) {
            MountedConfigurationIT.defineProtectedClusters(ground);
            release.install();
            cluster.loadData(100_000);
            long keys = cluster.keys();
            Placement before = cluster.placement();
            await().atMost(PATIENCE).until(() -> isHealthy(ground));

            var pods = ground.client.pods().inNamespace(ground.namespace);
            cluster.pods().forEach(pod -> pods.withName(pod).delete());
            await().atMost(PATIENCE).until(() -> pods.list().getItems().isEmpty());
            cluster.pods().forEach(cluster::recreatePod);

            await().atMost(PATIENCE)
                    .until(() -> ground.client.v1().events().inNamespace(ground.namespace).list().getItems().stream()
                            .anyMatch(event -> event.getReason().equals("Reconnecting")));
            cluster.awaitHealthy(PATIENCE);
            await().atMost(PATIENCE).until(() -> isHealthy(ground));
            assertEquals(before, cluster.placement());
            assertEquals(keys, cluster.keys());
        }
    }

    private static boolean isHealthy(Ground ground) {
        return ground.client.resources(ProtectedCluster.class).inNamespace(ground.namespace).list().getItems().stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.getStatus()))
                .filter(status -> status.reconnection() == null)
                .flatMap(status -> status.conditions().stream())
                .anyMatch(condition ->
                        condition.type().equals("Resilient") && condition.status() == ConditionStatus.True);
    }
}
