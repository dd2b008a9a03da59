package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Variants;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/**
 * Tests that servers which crash after a slot migration restart with the right keys. They have only RDB files and do
 * not reach a save point by themselves, so the operator has to make them save.
 */
class SavedKeysIT {
    @ParameterizedTest
    @Variants({"redis:7.0", "valkey:9.1", "redis:8.8"})
    void target_and_source_restart_with_the_keys_of_their_present_slots_in_both_directions(String image) {
        try (Scene scene = new Scene(image, spec -> spec.replicasPerPrimary(0).args("--appendonly", "no"))) {
            long keys = scene.cluster.keys();
            for (String pod : scene.cluster.pods()) {
                try (Jedis jedis = scene.cluster.jedis(pod)) {
                    jedis.save();
                }
            }
            scene.maintenances.on("patch", "cache-0");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            crash(scene, "cache-1");
            assertEquals(keys, scene.cluster.keys());

            crash(scene, "cache-0");
            try (Jedis jedis = scene.cluster.jedis("cache-0")) {
                assertEquals(0, jedis.dbSize());
            }

            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            crash(scene, "cache-0");
            assertEquals(keys, scene.cluster.keys());
        }
    }

    @Test
    void a_target_that_has_not_saved_holds_the_maintenance_across_a_restart_of_the_operator() {
        try (Scene scene =
                new Scene("valkey:9.1", spec -> spec.replicasPerPrimary(0).args("--appendonly", "no"))) {
            long keys = scene.cluster.keys();
            try (Jedis target = scene.cluster.jedis("cache-1")) {
                target.save();
                target.aclSetUser("default", "-bgsave");
                scene.maintenances.on("patch", "cache-0");
                scene.maintenances.awaitStalled("patch", Reason.KeysNotSaved);
                assertFalse(scene.servesSlots("cache-0"));
                scene.stopOperator();
                target.aclSetUser("default", "+bgsave");
            }

            scene.startOperator();
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);

            crash(scene, "cache-1");
            assertEquals(keys, scene.cluster.keys());
        }
    }

    private static void crash(Scene scene, String pod) {
        scene.kill(pod);
        scene.awaitThat("down", () -> !scene.cluster.isReady(pod));
        scene.revive(pod);
        scene.awaitThat("up", () -> scene.cluster.isReady(pod));
        scene.cluster.awaitHealthy(Duration.ofSeconds(60));
    }
}
