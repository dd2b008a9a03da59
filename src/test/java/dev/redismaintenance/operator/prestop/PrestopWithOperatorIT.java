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
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientPauseMode;

/**
 * Tests the preStop hook during a maintenance of cache-0. Closing the {@link Scene} at the end of each test checks,
 * among other things, that no acknowledged write was lost.
 */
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

    private static PodResource resource(Scene scene, String pod) {
        return scene.ground.client.pods().inNamespace(scene.ground.namespace).withName(pod);
    }

    /**
     * Restarts the pod in the same order as a kubelet: the pod becomes terminating, the hook runs, and then the server
     * gets SIGTERM.
     */
    private static void restart(Scene scene, Hook hook, String pod) {
        delete(scene, pod);
        runHookAndRecreate(scene, hook, pod);
    }

    private static void delete(Scene scene, String pod) {
        Ground.edit(
                resource(scene, pod),
                p -> new PodBuilder(p)
                        .editMetadata()
                        .addToAnnotations(TestKubelet.IN_PRESTOP, "")
                        .endMetadata()
                        .build());
        resource(scene, pod).delete();
    }

    private static void runHookAndRecreate(Scene scene, Hook hook, String pod) {
        Hook.Result result = hook.run(scene.cluster, pod);
        boolean stopsAsPrimary = scene.servesSlots(pod);
        Ground.edit(
                resource(scene, pod),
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

    @Test
    void a_migration_pauses_for_a_terminating_target_so_that_the_hook_finds_no_open_slot() throws IOException {
        Hook hook = Hook.in(directory, "redis:7.0");
        try (Scene scene = new Scene("redis:7.0");
                Jedis source = scene.cluster.jedis("cache-0")) {
            long keys = scene.cluster.keys();
            long own = source.dbSize();
            // CLIENT PAUSE blocks the first MIGRATE, so the slots are still moving when the test deletes the pod.
            source.clientPause(60_000, ClientPauseMode.WRITE);
            scene.maintenances.on(NAME, "cache-0", spec -> spec.setDemoteNode(false));
            scene.awaitThat("a slot is open", () -> source.clusterNodes().contains("->-"));
            delete(scene, "cache-1");
            scene.awaitThat("the move is told to stop", () -> scene.steps().contains("StopSlots"));
            source.clientUnpause();
            scene.awaitThat("no slot is open", () -> !source.clusterNodes().contains("->-"));
            scene.awaitLooks();

            assertTrue(source.dbSize() > own * 3 / 4, "the source keeps all but the slots that were open");
            runHookAndRecreate(scene, hook, "cache-1");
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            assertEquals(keys, scene.cluster.keys());
        }
    }
}
