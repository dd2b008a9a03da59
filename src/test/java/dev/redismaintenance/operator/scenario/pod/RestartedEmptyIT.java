package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.Event;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/** A primary without persistence restarts before a replica can be promoted. The cluster loses the shard without noticing it. */
class RestartedEmptyIT {
    private static final String[] WITHOUT_PERSISTENCE = {
        "--save", "", "--repl-diskless-load", "swapdb", "--cluster-node-timeout", "30000"
    };

    @ParameterizedTest
    @Variants({"redis:8.0, cache-4", "redis:7.0, cache-0"})
    void the_loss_is_a_warning_and_stays_in_the_status_after_a_restart_of_the_operator(String image, String primary) {
        try (Scene scene = new Scene(image, spec -> spec.args(WITHOUT_PERSISTENCE))) {
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            long keys;
            try (Jedis server = scene.cluster.jedis(primary)) {
                keys = server.dbSize();
            }
            scene.kill(primary);
            scene.revive(primary);

            scene.maintenances.await(
                    "patch",
                    "the loss",
                    m -> Maintenances.has(m, ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty));
            scene.awaitThat("a warning", () -> !warnings(scene).isEmpty());
            scene.stopOperator();
            scene.startOperator();
            scene.awaitLooks();
            String message = scene.maintenances
                    .condition("patch", ConditionType.KeysLost)
                    .orElseThrow()
                    .getMessage();
            assertTrue(
                    message.contains(primary + " restarted during the maintenance with 0 keys instead of " + keys),
                    message);
            assertEquals(List.of(message), warnings(scene));
        }
    }

    @Test
    void the_maintenance_of_a_worker_names_the_loss_once() {
        try (Scene scene = new Scene("valkey:8.1", spec -> spec.args(WITHOUT_PERSISTENCE))) {
            scene.maintenances.on("patch", null, spec -> spec.setNodeName("worker-2"));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.kill("cache-2");
            scene.revive("cache-2");

            scene.maintenances.await(
                    "patch",
                    "the loss",
                    m -> Maintenances.has(m, ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty));
            scene.awaitLooks();

            String message = scene.maintenances
                    .condition("patch", ConditionType.KeysLost)
                    .orElseThrow()
                    .getMessage();
            assertTrue(message.startsWith("Primary cache-2 restarted during the maintenance with 0 keys"), message);
            assertEquals(0, message.lastIndexOf("Primary "), message);
        }
    }

    private static List<String> warnings(Scene scene) {
        return scene.ground.client.v1().events().inNamespace(scene.ground.namespace).list().getItems().stream()
                .filter(e -> e.getType().equals("Warning") && e.getReason().equals(Finding.RestartedEmpty.name()))
                .map(Event::getMessage)
                .toList();
    }
}
