package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests clusters in the middle of an upgrade. A server cannot read the keys of a newer server, and Redis cannot load a
 * full copy from a newer server.
 */
class MixedVersionsIT {
    private Scene scene;

    @AfterEach
    void stop() {
        scene.close();
    }

    /** The pod runs another version than the others. */
    private static ClusterSpec with(ClusterSpec spec, String pod, String image) {
        return spec.pods(p -> p.getMetadata().getName().equals(pod) ? running(p, image) : p);
    }

    private static Pod running(Pod pod, String image) {
        pod.getSpec().getContainers().get(0).setImage(image);
        return pod;
    }

    @Test
    void the_first_that_was_updated_keeps_its_slots_and_the_others_give_theirs_only_to_each_other() {
        scene = new Scene("valkey:8.1", spec -> with(spec.replicasPerPrimary(0), "cache-0", "valkey:9.1")).withLedger();
        scene.maintenances.on("updated", "cache-0");
        scene.maintenances.awaitStalled("updated", Reason.NoEligibleTaker);
        assertTrue(scene.servesSlots("cache-0"));
        scene.maintenances.delete("updated");
        scene.maintenances.awaitGone("updated");

        int before = scene.cluster
                .placement()
                .of(scene.cluster.nodeId("cache-0"))
                .slots()
                .size();
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(scene.servesSlots("cache-1"));
        assertEquals(
                before,
                scene.cluster
                        .placement()
                        .of(scene.cluster.nodeId("cache-0"))
                        .slots()
                        .size());
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }

    @Test
    void a_redis_is_not_handed_to_a_newer_replica_that_it_could_not_follow() {
        scene = new Scene("redis:7.0", spec -> with(spec, "cache-4", "redis:8.0")).withLedger();
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(
                scene.servesSlots("cache-1") || scene.servesSlots("cache-4"),
                "they are with primaries of its own version");
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }
}
