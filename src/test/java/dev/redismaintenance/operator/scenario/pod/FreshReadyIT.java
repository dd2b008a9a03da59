package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/**
 * Tests that Ready quickly turns False when a shutdown of the worker would do harm. The operator runs with its
 * production timings.
 */
class FreshReadyIT {
    /**
     * The time in which Ready must turn False. The operator probes the servers every second, and reconciles fully every
     * minute. Meeting this limit proves that the probe has noticed the change. The limit is generous: the reaction took
     * 0.2 s on two idle cores, and 0.8 s beside 16 busy threads.
     */
    private static final Duration IN_TIME = Duration.ofSeconds(5);
    /**
     * The time in which Ready must turn False after a server has stopped answering. The operator first waits for a
     * reply, so it needs 6 seconds on an idle machine.
     */
    private static final Duration SILENT = Duration.ofSeconds(15);

    private Scene scene;

    @AfterEach
    void stop() {
        scene.close();
    }

    private void enter(String image) {
        scene = new Scene(image);
        scene.stopOperator();
        scene.startOperator(Pace.DEFAULT);
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        // The operator reconciles once more after writing the status. Wait for that to pass, or it could notice the
        // test's failure in place of the periodic probe.
        Awaitility.await().pollDelay(Duration.ofSeconds(4)).until(() -> true);
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
    }

    private void awaitNotReady() {
        awaitNotReady(IN_TIME);
    }

    private void awaitNotReady(Duration atMost) {
        long began = System.nanoTime();
        Awaitility.await("Ready=False")
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> scene.maintenances
                        .condition("patch", ConditionType.Ready)
                        .filter(c -> c.getStatus() == ConditionStatus.False)
                        .isPresent());
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        assertTrue(
                took.compareTo(atMost) < 0,
                () -> took + " until " + scene.maintenances.condition("patch", ConditionType.Ready));
    }

    @Test
    void the_node_is_given_a_slot_by_somebody_else() {
        enter("redis:8.0");
        try (Jedis closed = scene.cluster.jedis("cache-1")) {
            closed.clusterFailover();
        }
        awaitNotReady();
    }

    @Core
    @Test
    void the_last_other_copy_fails() {
        enter("valkey:9.1");
        scene.kill("cache-4");
        awaitNotReady();
    }

    /** Freezes the server to imitate a power loss of its worker, which leaves the TCP connections open. */
    @Test
    void the_last_other_copy_falls_silent() {
        enter("valkey:9.1");
        scene.freeze("cache-4");
        awaitNotReady(SILENT);
        scene.thaw("cache-4");
    }

    @Test
    void the_operator_can_log_in_no_more() {
        enter("valkey:9.1");
        for (String pod : scene.cluster.pods()) {
            try (Jedis jedis = scene.cluster.jedis(pod)) {
                jedis.aclSetUser("default", ">pa55word", "resetpass", ">pa55word");
            }
        }
        awaitNotReady();
        for (String pod : scene.cluster.pods()) {
            try (Jedis jedis = new Jedis(scene.cluster.address(pod))) {
                jedis.auth("pa55word");
                jedis.aclSetUser("default", "nopass");
            }
        }
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
    }

    /** A malformed snapshot ConfigMap and a malformed pod annotation must not block a new maintenance. */
    @Test
    void a_slip_in_one_snapshot_or_note_keeps_no_other_maintenance_waiting() {
        enter("valkey:9.1");
        scene.ground
                .client
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(scene.ground.namespace)
                        .withName("copy")
                        .withLabels(Map.of("redis-maintenance.dev/snapshot", "maintenance"))
                        .endMetadata()
                        .withData(Map.of("snapshot.yaml", "pod: \"cache-1"))
                        .build())
                .create();
        Ground.edit(
                scene.ground.client.pods().inNamespace(scene.ground.namespace).withName("cache-5"), pod -> {
                    pod.getMetadata()
                            .setAnnotations(Map.of("redis-maintenance.dev/maintenance", "done by Joe: ticket 5: ok"));
                    return pod;
                });
        scene.maintenances.on("other", "cache-3");
        scene.maintenances.awaitReady("other", Reason.InMaintenance);
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        assertTrue(scene.servesSlots("cache-1"));
    }
}
