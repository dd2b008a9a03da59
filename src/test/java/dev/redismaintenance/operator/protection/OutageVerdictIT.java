package dev.redismaintenance.operator.protection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Kubectl;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8ProtectedClusterApi;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.support.OptedInPod;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisClusterException;

/** Tests what kubectl prints about real servers that do not serve. No webhook runs, so the cluster is never protected. */
class OutageVerdictIT {
    private static final String DEFINITION = "crds/protectedclusters.redis-maintenance.dev-v1.yml";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final SharedTimer timer = new SharedTimer();
    private Scene scene;
    private RunningOperator operator;
    private Informers informers;
    private Path kubeconfig;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        scene = new Scene("valkey:9.1", spec -> spec.pods(OptedInPod::of));
        String namespace = scene.ground.namespace;
        KubernetesClient client = scene.ground.client;
        scene.stopOperator();
        operator = RunningOperator.automatic(client, namespace, Scene.QUICK);
        kubeconfig = Files.writeString(directory.resolve("kubeconfig"), scene.ground.api.kubeconfig());
        Kubectl.shell(kubeconfig, "kubectl apply --server-side -f " + DEFINITION);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> kubectl("get rpcl -o name").isEmpty());

        informers = new Informers(client, List.of(namespace), true);
        informers.watchProtectedClusters(client);
        informers.start(List::of, (in, pod) -> {}, PATIENCE);
        ProtectedClusterCheck check = new ProtectedClusterCheck(
                new Fabric8Kubernetes(client, informers),
                new Fabric8ProtectedClusterApi(client, informers, ExtraMetadata.NONE, Optional.empty()),
                operator.preview(),
                new DrainSettings(Set.of(), Duration.ZERO, Optional.empty()),
                Clock.systemUTC());
        ProtectionMonitor monitor =
                new ProtectionMonitor(check, Runnable::run, samples -> {}, (in, pods) -> {}, Optional::empty);
        timer.every(Duration.ofSeconds(1), "the check of protected clusters", monitor::tick);
        awaitRow("cache 3 6 False True True True NoWebhookOrBudget");
    }

    @AfterEach
    void stop() throws Exception {
        timer.close();
        Optional.ofNullable(informers).ifPresent(Informers::stop);
        Optional.ofNullable(operator).ifPresent(RunningOperator::close);
        scene.close();
    }

    private String kubectl(String arguments) throws Exception {
        return Kubectl.shell(kubeconfig, "kubectl -n " + scene.ground.namespace + " " + arguments);
    }

    private void awaitRow(String row) {
        await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            String table = kubectl("get rpcl").strip().replaceAll(" +", " ").replace(" \n", "\n");
            assertTrue(
                    table.matches("NAME SHARDS PODS PROTECTED DRAINABLE RESILIENT SERVING REASON STALLED CHECKED\n"
                            + row + " \\d\\w+"),
                    table);
        });
    }

    @Test
    void a_cluster_that_has_lost_a_shard_is_shown_as_down_until_the_shard_is_back() throws Exception {
        List<String> shard = List.of("cache-5", "cache-2");
        shard.forEach(scene.cluster::deletePod);

        awaitRow("cache 3 4 False False False False ClusterDown");
        try (Jedis jedis = scene.cluster.jedis("cache-0")) {
            String answer = assertThrows(JedisClusterException.class, () -> jedis.get("b"))
                    .getMessage();
            assertTrue(answer.startsWith("CLUSTERDOWN"), answer);
        }
        assertEquals(
                "NotServing",
                kubectl("get events --field-selector reason=NotServing -o jsonpath='{.items[*].reason}'"));

        shard.forEach(scene.cluster::recreatePod);
        awaitRow("cache 3 6 False \\w+ \\w+ True NoWebhookOrBudget");
    }

    @Test
    void a_cluster_that_is_down_shows_its_stalled_maintenance_too() throws Exception {
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        var pods = scene.ground.client.pods().inNamespace(scene.ground.namespace);
        scene.cluster.pods().forEach(pod -> pods.withName(pod).delete());
        scene.awaitThat("all gone", () -> pods.list().getItems().isEmpty());
        scene.cluster.pods().forEach(scene.cluster::recreatePod);
        scene.maintenances.awaitStalled("patch", Reason.Scattered);

        awaitRow("cache 3 6 (False|Unknown) False False False ClusterDown Scattered");
        assertEquals("patch", kubectl("get rpcl cache -o jsonpath='{.status.stalled.maintenance}'"));
    }
}
