package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.support.ChartRelease;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LiteralPassword;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.RecordingListener;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Tests maintenances that have no connection settings. The servers are real, and their pods take the password from a
 * Secret.
 */
class FoundPasswordIT {
    private static final String PASSWORD = "pa55word-of-the-chart";
    private static final String NODE = "worker-2";
    private static final String BY_VARIABLE = "Secret cache-auth, key password (REDIS_PASSWORD of the pod)";
    private static final String BY_FILE = "Secret files, key redis-password (REDIS_PASSWORD_FILE of the pod)";
    private static final int ANNOUNCED_PORT = 7777;

    @ParameterizedTest
    @ValueSource(strings = {BY_VARIABLE, BY_FILE})
    void an_automatic_maintenance_needs_only_its_annotation(String source) throws IOException {
        try (Ground ground = new Ground();
                RedisCluster cluster = spec(ground)
                        .replicasPerPrimary(1)
                        .layout("worker-1", NODE, "worker-3", "worker-3", "worker-1", NODE)
                        .pods(pod -> automatic(source.equals(BY_FILE) ? withFile(pod) : pod))
                        .create();
                ChartRelease release =
                        new ChartRelease(ground, "automatic: { cordonSeconds: 0, webhook: { enabled: false } }\n")) {
            release.install();
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            Placement before = cluster.placement();
            cordon(ground, true);
            NodeMaintenance ready = maintenances.awaitReady(NODE, Reason.InMaintenance);
            assertTrue(AutomaticMaintenance.is(ready));
            assertNull(ready.getSpec().getConnection());
            assertEquals(List.of(source, source), sources(ready));
            assertFalse(Serialization.asJson(ready).contains(PASSWORD));
            cordon(ground, false);
            maintenances.awaitGone(NODE);
            assertEquals(before, cluster.placement());
        }
    }

    @Test
    void slots_move_key_by_key_and_the_addresses_that_servers_announce_get_no_password() throws IOException {
        String network = "127.248." + ThreadLocalRandom.current().nextInt(1, 255) + ".";
        UnaryOperator<String> announced = pod -> network + (1 + Integer.parseInt(pod.substring("cache-".length())));
        List<RecordingListener> strangers = new ArrayList<>();
        try (Ground ground = new Ground();
                RedisCluster cluster = spec(ground)
                        .replicasPerPrimary(0)
                        .smallSecondShard()
                        .pods(pod -> announcing(
                                withFile(pod), announced.apply(pod.getMetadata().getName())))
                        .create();
                RunningOperator operator =
                        new RunningOperator(ground.account(), ground.namespace, k -> k, s -> s, Scene.QUICK)) {
            cluster.loadData(500_000);
            long keys = cluster.keys();
            for (String pod : cluster.pods()) {
                strangers.add(new RecordingListener(announced.apply(pod), ANNOUNCED_PORT));
                set(cluster, pod, "cluster-announce-port", String.valueOf(ANNOUNCED_PORT));
            }
            cluster.pods().forEach(pod -> awaitAnnouncedPorts(cluster, pod));
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            maintenances.on("patch", "cache-1");
            assertEquals(List.of(BY_FILE), sources(maintenances.awaitReady("patch", Reason.InMaintenance)));
            try (Jedis emptied = cluster.jedis("cache-1")) {
                assertEquals(0, emptied.dbSize(), operator.steps()::toString);
            }
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            assertEquals(keys, cluster.keys());
            strangers.forEach(stranger -> assertEquals(List.of(), stranger.commands()));
        } finally {
            for (RecordingListener stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    void a_rotated_secret_stalls_a_dry_run_of_a_worker_until_the_servers_have_the_new_password() {
        try (Ground ground = new Ground();
                RedisCluster cluster = spec(ground)
                        .replicasPerPrimary(0)
                        .layout("worker-1", NODE, "worker-3")
                        .create();
                RunningOperator operator =
                        new RunningOperator(ground.account(), ground.namespace, k -> k, s -> s, Scene.QUICK)) {
            Ground.edit(
                    ground.client.secrets().inNamespace(ground.namespace).withName("cache-auth"),
                    secret -> new SecretBuilder(secret)
                            .addToStringData("password", "rotated")
                            .build());
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            maintenances.on("patch", null, spec -> {
                spec.setNodeName(NODE);
                spec.setDryRun(true);
            });
            maintenances.awaitStalled("patch", Reason.AuthenticationFailed);
            String message = maintenances
                    .condition("patch", ConditionType.Ready)
                    .orElseThrow()
                    .getMessage();
            assertTrue(
                    message.contains("from the Secret cache-auth, key 'password'. If the Secret has changed"), message);
            assertEquals(List.of(), operator.steps());
            for (String pod : cluster.pods()) {
                try (Jedis server = cluster.jedis(pod)) {
                    server.aclSetUser("default", ">rotated");
                }
            }
            NodeMaintenance planned = maintenances.await(
                    "patch",
                    "planned",
                    m -> Maintenances.has(m, ConditionType.Ready, ConditionStatus.False, Reason.Planned));
            assertEquals(List.of(BY_VARIABLE), sources(planned));
        }
    }

    /** The Secret for {@link #withFile} ends with a line end, as {@code echo} writes it. */
    private static ClusterSpec spec(Ground ground) {
        ground.client
                .resource(new SecretBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName("files")
                        .endMetadata()
                        .addToStringData("redis-password", PASSWORD + "\n")
                        .build())
                .create();
        return RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image("redis:8.0")
                .primaries(3)
                .password(PASSWORD)
                .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0");
    }

    /** The test's kubelet runs no start script that could read the file, so the server gets the same password from a plain variable. */
    private static Pod withFile(Pod pod) {
        return new PodBuilder(LiteralPassword.of(PASSWORD).apply(pod))
                .editSpec()
                .addNewVolume()
                .withName("password")
                .withNewSecret()
                .withSecretName("files")
                .withItems(new KeyToPath("redis-password", null, "word"))
                .endSecret()
                .endVolume()
                .editFirstContainer()
                .addNewEnv()
                .withName("REDIS_PASSWORD_FILE")
                .withValue("/opt/secrets/word")
                .endEnv()
                .addNewVolumeMount()
                .withName("password")
                .withMountPath("/opt/secrets/")
                .endVolumeMount()
                .endContainer()
                .endSpec()
                .build();
    }

    private static Pod automatic(Pod pod) {
        return new PodBuilder(pod)
                .editMetadata()
                .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                .endMetadata()
                .build();
    }

    /**
     * Lets the server announce this address. The server also binds the address, because the other nodes connect to its
     * cluster bus there.
     */
    private static Pod announcing(Pod pod, String address) {
        return new PodBuilder(pod)
                .editSpec()
                .editFirstContainer()
                .addToArgs("--cluster-announce-ip", address, "--cluster-announce-bus-port", "16379")
                .addToArgs("--bind", "$(POD_IP)", address)
                .endContainer()
                .endSpec()
                .build();
    }

    private static void set(RedisCluster cluster, String pod, String name, String value) {
        try (Jedis server = cluster.jedis(pod)) {
            server.configSet(name, value);
        }
    }

    private static void awaitAnnouncedPorts(RedisCluster cluster, String pod) {
        try (Jedis server = cluster.jedis(pod)) {
            Awaitility.await("the announced ports at " + pod)
                    .atMost(Duration.ofSeconds(30))
                    .until(() ->
                            server.clusterNodes().lines().allMatch(row -> row.contains(":" + ANNOUNCED_PORT + "@")));
        }
    }

    private static List<String> sources(NodeMaintenance maintenance) {
        return maintenance.getStatus().getNodes().stream()
                .map(NodeStatus::getPasswordSource)
                .toList();
    }

    private static void cordon(Ground ground, boolean unschedulable) {
        Ground.edit(ground.client.nodes().withName(NODE), node -> {
            node.getSpec().setUnschedulable(unschedulable);
            return node;
        });
    }
}
