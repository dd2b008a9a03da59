package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.Definitions;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.Program;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.operator.support.ChartRelease;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.MountedConfiguration;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/**
 * Tests real servers whose password stands in a mounted file. The file has a variable that nothing expands, so that text
 * is the password. The pods also have that variable, with another value.
 */
class MountedConfigurationIT {
    private static final String PASSWORD = "${REDIS_PASSWORD}";
    private static final String FILE = "# für den Cache\r\nRequirePass \"" + PASSWORD + "\"\r\n";
    private static final String NODE = "worker-2";

    @TempDir
    private Path folder;

    @Test
    void the_annotation_alone_is_enough_nothing_shows_the_password_and_the_verdict_names_a_missing_one()
            throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = spec(ground, "valkey:9.1", FILE + "masterauth " + PASSWORD)
                        .layout("worker-1", NODE, "worker-3", "worker-3", "worker-1", NODE)
                        .create();
                ChartRelease release =
                        new ChartRelease(ground, "automatic: { cordonSeconds: 0, webhook: { enabled: false } }\n")) {
            changeVariable(ground);
            defineProtectedClusters(ground);
            release.install();
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            Placement before = cluster.placement();
            cordon(ground, true);
            NodeMaintenance ready = maintenances.awaitReady(NODE, Reason.InMaintenance);
            assertEquals(
                    List.of(MountedConfiguration.SOURCE, MountedConfiguration.SOURCE),
                    ready.getStatus().getNodes().stream()
                            .map(NodeStatus::getPasswordSource)
                            .toList());
            String written = Serialization.asJson(List.of(
                    ground.client
                            .resources(NodeMaintenance.class)
                            .inNamespace(ground.namespace)
                            .list(),
                    ground.client
                            .resources(ProtectedCluster.class)
                            .inNamespace(ground.namespace)
                            .list(),
                    ground.client.v1().events().inNamespace(ground.namespace).list(),
                    ground.client.pods().inNamespace(ground.namespace).list(),
                    maintenances.snapshots()));
            assertFalse(written.contains(PASSWORD), written);
            cordon(ground, false);
            maintenances.awaitGone(NODE);
            assertEquals(before, cluster.placement());

            cluster.pods().forEach(pod -> set(cluster, pod, "masterauth", ""));
            cluster.pods().subList(3, 6).forEach(pod -> forgetCopy(cluster, pod));
            // A changed annotation has the cluster checked at once.
            Ground.edit(
                    ground.client.pods().inNamespace(ground.namespace).withName("cache-0"),
                    pod -> new PodBuilder(pod)
                            .editMetadata()
                            .addToAnnotations("redis-maintenance.dev/placement", "keep")
                            .endMetadata()
                            .build());
            String verdict = Awaitility.await("the verdict")
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> drainable(ground), text -> text.startsWith("False WaitingForReplica"));
            assertTrue(verdict.contains("has no primaryauth") && verdict.contains("CONFIG SET primaryauth"), verdict);
        }
    }

    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:7.0", "redis:8.0", "redis:8.8", "valkey:8.1"})
    void replicas_that_have_never_logged_in_are_named_with_a_command_that_works(String image) throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = spec(ground, image, FILE)
                        .replicasPerPrimary(0)
                        .spares(3)
                        .layout("worker-1", NODE, "worker-3", "worker-3", "worker-1", NODE)
                        .create();
                RunningOperator operator =
                        new RunningOperator(ground.account(), ground.namespace, k -> k, s -> s, Scene.QUICK)) {
            changeVariable(ground);
            cluster.loadData(100_000);
            for (int shard = 0; shard < 3; shard++) {
                try (Jedis replica = cluster.jedis("cache-" + (shard + 3))) {
                    replica.clusterReplicate(cluster.nodeId("cache-" + shard));
                }
            }
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            maintenances.on("pod", "cache-1");
            awaitAdvice(maintenances, "pod");
            maintenances.delete("pod");
            maintenances.awaitGone("pod");
            maintenances.on("worker", null, spec -> spec.setNodeName(NODE));
            String advice = awaitAdvice(maintenances, "worker");
            assertFalse(advice.contains(PASSWORD), advice);
            assertEquals(List.of(), operator.steps());

            run(advice.substring(advice.indexOf("for pod in"), advice.indexOf(" . The link")), cluster, image);
            maintenances.awaitReady("worker", Reason.InMaintenance);
        }
    }

    private static String awaitAdvice(Maintenances maintenances, String name) {
        return Awaitility.await("the advice of " + name)
                .atMost(Duration.ofSeconds(45))
                .until(
                        () -> maintenances
                                .condition(name, ConditionType.Ready)
                                .map(ready -> ready.getMessage())
                                .orElse(""),
                        message -> message.matches(".* has no (master|primary)auth .*CONFIG SET.*"));
    }

    /** Runs the command as a person would. A function takes the place of kubectl, and leads each client to its pod's address. */
    private void run(String command, RedisCluster cluster, String image) throws Exception {
        Path client = folder.resolve(image.split(":")[0] + "-cli");
        Files.writeString(client, "#!/bin/sh\nexec " + Servers.tool(image) + " -h \"$ADDRESS\" \"$@\"\n");
        assertTrue(client.toFile().setExecutable(true));
        String addresses = cluster.pods().stream()
                .map(pod -> pod + ") export ADDRESS=" + cluster.ip(pod) + ";;")
                .collect(Collectors.joining(" "));
        String kubectl = "kubectl() { case $3 in " + addresses + " esac; while [ $1 != -- ]; do shift; done; shift; "
                + "REDIS_PASSWORD=unused \"$@\"; }; ";
        String said = Program.run(
                "",
                List.of("sh", "-c", "PATH=" + folder + ":$PATH; PASSWORD='" + PASSWORD + "'; " + kubectl + command));
        assertEquals("OK\n".repeat(cluster.pods().size()), said);
    }

    private static ClusterSpec spec(Ground ground, String image, String file) {
        UnaryOperator<Pod> mounting = MountedConfiguration.of(ground, file);
        return RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .image(image)
                .password(PASSWORD)
                .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0")
                .pods(pod -> new PodBuilder(mounting.apply(pod))
                        .editMetadata()
                        .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                        .endMetadata()
                        .build());
    }

    static void defineProtectedClusters(Ground ground) throws IOException {
        String text = Files.readString(Path.of("crds", "protectedclusters.redis-maintenance.dev-v1.yml"));
        CustomResourceDefinition crd = Serialization.unmarshal(text, CustomResourceDefinition.class);
        ground.client.resource(crd).forceConflicts().serverSideApply();
        ground.client.resource(crd).waitUntilCondition(Definitions::established, 60, TimeUnit.SECONDS);
    }

    private static void changeVariable(Ground ground) {
        Ground.edit(
                ground.client.secrets().inNamespace(ground.namespace).withName("cache-auth"),
                secret -> new SecretBuilder(secret)
                        .addToStringData("password", "unused")
                        .build());
    }

    private static void set(RedisCluster cluster, String pod, String name, String value) {
        try (Jedis server = cluster.jedis(pod)) {
            server.configSet(name, value);
        }
    }

    /** Lets the replica follow the primary of the next shard, from which it has never had a copy. */
    private static void forgetCopy(RedisCluster cluster, String pod) {
        try (Jedis server = cluster.jedis(pod)) {
            server.clusterReplicate(cluster.nodeId("cache-" + (cluster.pods().indexOf(pod) + 1) % 3));
        }
    }

    private static String drainable(Ground ground) {
        return ground.client.resources(ProtectedCluster.class).inNamespace(ground.namespace).list().getItems().stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.getStatus()))
                .flatMap(status -> status.conditions().stream())
                .filter(condition -> condition.type().equals("Drainable"))
                .map(condition -> condition.status() + " " + condition.reason() + ": " + condition.message())
                .collect(Collectors.joining());
    }

    private static void cordon(Ground ground, boolean unschedulable) {
        Ground.edit(ground.client.nodes().withName(NODE), node -> {
            node.getSpec().setUnschedulable(unschedulable);
            return node;
        });
    }
}
