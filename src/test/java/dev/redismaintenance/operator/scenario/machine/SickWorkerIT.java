package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.support.LonePod;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/**
 * Tests the maintenance of a worker with real servers that are down, unreadable, or not part of the cluster. The worker
 * runs the primary cache-1 and the replica cache-3.
 */
class SickWorkerIT {
    private static final String NAME = "patch";
    private static final String NODE = "worker-2";
    private static final String PRIMARY = "cache-1";
    private static final String REPLICA = "cache-3";

    @Test
    void
            a_worker_with_a_dead_replica_and_an_unrelated_server_is_maintained_and_restored_while_the_replica_stays_down() {
        try (Scene scene = new Scene("valkey:9.1")) {
            LonePod.running(
                    scene.ground.client, scene.ground.namespace, "queue", "valkey:9.1", NODE, "--requirepass", "other");
            scene.kill(REPLICA);
            scene.withLedger();

            maintainWorker(scene);
            scene.maintenances.awaitStalled(NAME, Reason.AuthenticationFailed);
            assertTrue(
                    message(scene)
                            .startsWith(
                                    "pod queue: its server requires an unknown password, and no known cluster lists"),
                    message(scene));
            pod(scene, "queue")
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\":{\"annotations\":{\"%s\":\"true\"}}}".formatted(PodReader.IGNORE));
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);

            assertEquals("slave", role(scene, PRIMARY));
            assertTrue(drainable(scene, PRIMARY) && drainable(scene, REPLICA));
            end(scene);
            assertEquals("master", role(scene, PRIMARY));
            scene.revive(REPLICA);
            scene.awaitThat("ready", () -> scene.cluster.isReady(REPLICA));
            scene.assertOpened();
        }
    }

    @Test
    void
            a_worker_whose_servers_are_frozen_in_running_pods_is_released_after_the_failover_and_they_return_as_replicas() {
        try (Scene scene = new Scene("redis:7.0")) {
            List.of(PRIMARY, REPLICA).forEach(scene::freeze);

            maintainWorker(scene);
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);

            assertEquals("master", role(scene, "cache-4"));
            assertTrue(drainable(scene, PRIMARY) && drainable(scene, REPLICA));
            List.of(PRIMARY, REPLICA).forEach(scene::thaw);
            scene.awaitThat("a replica", () -> role(scene, PRIMARY).equals("slave"));
            end(scene);
            assertEquals("slave", role(scene, PRIMARY));
            scene.assertOpened();
        }
    }

    @Test
    void a_dead_handshake_does_not_stop_a_maintenance_and_a_changed_password_is_named_as_the_cause() {
        try (Scene scene = new Scene("valkey:8.1");
                Jedis meeting = scene.cluster.jedis("cache-0")) {
            scene.maintenances.on(NAME, PRIMARY);
            scene.awaitThat("in maintenance", () -> {
                // The address belongs to a pod of the cluster, but nothing listens on this port, so the handshake never
                // completes.
                meeting.clusterMeet(scene.cluster.ip("cache-2"), 6390);
                return scene.maintenances
                        .condition(NAME, ConditionType.Ready)
                        .filter(c -> c.getReason().equals(Reason.InMaintenance.name()))
                        .isPresent();
            });

            List<Jedis> servers =
                    scene.cluster.pods().stream().map(scene.cluster::jedis).toList();
            servers.forEach(server -> server.configSet("requirepass", "changed"));
            scene.maintenances.awaitStalled(NAME, Reason.AuthenticationFailed);
            assertFalse(message(scene).contains("slot") || message(scene).contains("--cluster fix"), message(scene));
            servers.forEach(server -> server.configSet("requirepass", ""));
            servers.forEach(Jedis::close);

            end(scene);
            assertEquals("master", role(scene, PRIMARY));
        }
    }

    @Test
    void a_worker_is_not_released_while_all_servers_of_one_cluster_are_down_beside_a_healthy_one() {
        try (Scene scene = new Scene("valkey:9.1");
                RedisCluster queue = RedisCluster.on(scene.ground.client, scene.ground.kubelet)
                        .namespace(scene.ground.namespace)
                        .name("queue")
                        .image("valkey:9.1")
                        .args("--repl-diskless-sync-delay", "0")
                        .create()) {
            queue.pods().forEach(scene::kill);
            scene.awaitThat("the crash", () -> queue.pods().stream().noneMatch(queue::isReady));

            maintainWorker(scene);
            scene.maintenances.awaitStalled(NAME, Reason.NodeUnreachable);

            assertTrue(message(scene).startsWith("pod queue-"), message(scene));
            assertTrue(message(scene).contains("its server has crashed or does not start"), message(scene));
            assertEquals("master", role(scene, PRIMARY));
            end(scene);
        }
    }

    private static void maintainWorker(Scene scene) {
        scene.maintenances.on(NAME, null, spec -> spec.setNodeName(NODE));
    }

    private static void end(Scene scene) {
        scene.maintenances.delete(NAME);
        scene.maintenances.awaitGone(NAME);
    }

    private static String message(Scene scene) {
        return scene.maintenances
                .condition(NAME, ConditionType.Ready)
                .orElseThrow()
                .getMessage();
    }

    private static String role(Scene scene, String pod) {
        try (Jedis server = scene.cluster.jedis(pod)) {
            return server.role().get(0).toString();
        }
    }

    private static boolean drainable(Scene scene, String name) {
        Pod pod = pod(scene, name).get();
        return "true".equals(pod.getMetadata().getLabels().get(MarkText.DRAINABLE));
    }

    private static PodResource pod(Scene scene, String name) {
        return scene.ground.client.pods().inNamespace(scene.ground.namespace).withName(name);
    }
}
