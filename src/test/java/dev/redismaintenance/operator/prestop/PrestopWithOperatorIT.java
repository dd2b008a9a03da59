package dev.redismaintenance.operator.prestop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hook during a maintenance of cache-0. Closing a scene checks the ledger and the invariants. */
class PrestopWithOperatorIT {
    private static final String NAME = "patch";

    @TempDir
    Path directory;

    private static void enter(Scene scene) {
        scene.maintenances.on(NAME, "cache-0");
        scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
    }

    private static void leave(Scene scene) {
        scene.maintenances.delete(NAME);
        scene.maintenances.awaitGone(NAME);
        scene.awaitWrites(300);
        assertTrue(scene.servesSlots("cache-0"), "the role came back");
        scene.assertOpened();
    }

    /** In the order of a kubelet: the pod is terminating, the hook runs, and then the server gets SIGTERM. */
    private static void restart(Scene scene, Hook hook, String pod) {
        PodResource resource =
                scene.ground.client.pods().inNamespace(scene.ground.namespace).withName(pod);
        Ground.edit(
                resource,
                p -> new PodBuilder(p)
                        .editMetadata()
                        .addToAnnotations(TestKubelet.IN_PRESTOP, "")
                        .endMetadata()
                        .build());
        resource.delete();
        Hook.Result result = hook.run(scene.cluster, pod);
        boolean stopsAsPrimary = scene.servesSlots(pod);
        Ground.edit(
                resource,
                p -> new PodBuilder(p)
                        .editMetadata()
                        .removeFromAnnotations(TestKubelet.IN_PRESTOP)
                        .endMetadata()
                        .build());
        result.assertHandedOver();
        assertFalse(stopsAsPrimary, result.log());
        scene.cluster.recreatePod(pod);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void it_does_nothing_on_the_pod_in_maintenance_and_its_handover_in_another_shard_stays(String image)
            throws IOException {
        Hook hook = Hook.in(directory, image);
        try (Scene scene = new Scene(image).withLedger()) {
            enter(scene);
            hook.run(scene.cluster, "cache-0").assertIs(0, "nothing to do");
            assertEquals(1, hook.commandLines().size());
            restart(scene, hook, "cache-1");
            leave(scene);
            assertTrue(scene.servesSlots("cache-4"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void the_primary_that_has_taken_over_falls_back_on_the_pod_in_maintenance_which_hands_over_again(String image)
            throws IOException {
        Hook hook = Hook.in(directory, image);
        try (Scene scene = new Scene(image).withLedger()) {
            enter(scene);
            restart(scene, hook, "cache-3");
            scene.awaitThat("handed over again", () -> !scene.servesSlots("cache-0"));
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            leave(scene);
        }
    }

    @Test
    void the_primary_that_has_taken_over_prefers_a_replica_that_is_not_in_maintenance() throws IOException {
        Hook hook = Hook.in(directory, "valkey:9.1");
        try (Scene scene = new Scene("valkey:9.1", spec -> spec.replicasPerPrimary(2)).withLedger()) {
            enter(scene);
            restart(scene, hook, scene.servesSlots("cache-3") ? "cache-3" : "cache-6");
            assertFalse(hook.commandLines().stream()
                    .anyMatch(line -> line.contains(scene.cluster.ip("cache-0") + " ") && line.endsWith("FAILOVER")));
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            leave(scene);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void a_primary_that_is_taking_slots_hands_over_and_no_key_is_lost(String image) throws IOException {
        Hook hook = Hook.in(directory, image);
        try (Scene scene = new Scene(image)) {
            scene.cluster.loadDataForLongMove();
            long keys = scene.cluster.keys();
            scene.withLedger();
            scene.maintenances.on(NAME, "cache-0", spec -> spec.setDemoteNode(false));
            scene.maintenances.awaitMoving(NAME);
            restart(scene, hook, "cache-1");
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            leave(scene);
            scene.deleteLedger();
            assertEquals(keys, scene.cluster.keys());
        }
    }
}
