package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/**
 * Tests a primary that fails and restarts empty during a maintenance. The shard must keep its keys, as it would without
 * a maintenance, whether or not the operator is running.
 */
class FailingPrimaryIT {
    private Scene scene;

    enum Failure {
        FROZEN,
        KILLED,
        NEVER_STARTS
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Core
    @ParameterizedTest
    @Variants({
        "valkey:9.1, FROZEN",
        "redis:7.0, FROZEN",
        "redis:8.0, KILLED",
        "valkey:8.1, KILLED",
        "redis:8.0, NEVER_STARTS",
        "valkey:9.1, NEVER_STARTS"
    })
    void the_replica_takes_over_and_keeps_the_keys_whether_or_not_it_is_in_maintenance(String image, Failure failure) {
        // The servers write nothing to disk, not even during a full sync, so a restarted server is empty.
        scene = new Scene(
                image,
                spec -> spec.args("--save", "", "--repl-diskless-load", "swapdb", "--cluster-node-timeout", "2000"));
        scene.stopOperator();
        survives(failure, "cache-0", "cache-3", () -> {});

        scene.startOperator();
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        survives(
                failure,
                "cache-4",
                "cache-1",
                () -> scene.maintenances.await(
                        "patch",
                        "waiting for the failed node",
                        m -> Maintenances.has(
                                m, ConditionType.Ready, ConditionStatus.False, Reason.WaitingForFailedNode)));
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(scene.servesSlots("cache-4"));
        assertTrue(scene.ground.client.v1().events().inNamespace(scene.ground.namespace).list().getItems().stream()
                .anyMatch(e -> e.getType().equals("Warning") && e.getReason().equals(EventReason.Promoted.name())));

        scene.stopOperator();
        survives(failure, "cache-4", "cache-1", () -> {});
        scene.maintenances.delete("patch");
        scene.startOperator();
        scene.maintenances.awaitGone("patch");
        assertTrue(scene.servesSlots("cache-1"));
        scene.assertOpened();
    }

    private void survives(Failure failure, String primary, String replica, Runnable whileAway) {
        long keys = keys(primary);
        assertTrue(keys > 0);
        scene.awaitThat("in sync", () -> keys(replica) == keys);
        fail(failure, primary);
        scene.awaitThat(replica + " serves", () -> serves(replica));
        assertEquals(keys, keys(replica));
        whileAway.run();
        if (failure == Failure.NEVER_STARTS) {
            scene.cluster.recreatePod(primary);
        } else {
            if (failure == Failure.FROZEN) {
                scene.kill(primary);
            }
            scene.revive(primary);
        }
        scene.cluster.awaitHealthy(Duration.ofSeconds(60));
        assertEquals(keys, keys(replica));
        assertEquals(keys, keys(primary));
    }

    private void fail(Failure failure, String name) {
        switch (failure) {
            case FROZEN -> scene.freeze(name);
            case KILLED -> scene.kill(name);
            case NEVER_STARTS -> {
                var pod = scene.ground
                        .client
                        .pods()
                        .inNamespace(scene.ground.namespace)
                        .withName(name)
                        .get();
                scene.cluster.deletePod(name);
                scene.ground
                        .client
                        .resource(new PodBuilder()
                                .withNewMetadata()
                                .withNamespace(scene.ground.namespace)
                                .withName(name)
                                .withLabels(pod.getMetadata().getLabels())
                                .endMetadata()
                                .withSpec(pod.getSpec())
                                .editSpec()
                                .withNodeName(null)
                                .addNewSchedulingGate("example.com/never")
                                .endSpec()
                                .build())
                        .create();
            }
        }
    }

    private boolean serves(String pod) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            return jedis.role().get(0).equals("master") && jedis.clusterInfo().contains("cluster_state:ok");
        }
    }

    private long keys(String pod) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            return jedis.dbSize();
        }
    }
}
