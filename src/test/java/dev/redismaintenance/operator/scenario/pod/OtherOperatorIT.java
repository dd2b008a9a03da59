package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.OtherOperator;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/**
 * Tests that every kind of maintenance works beside another operator that manages the cluster, or else asks the user to
 * pause that other operator.
 */
class OtherOperatorIT {
    private Scene scene;

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void a_primary_hands_its_shard_over_is_restarted_and_gets_it_back() {
        String image = "redis:7.0";
        scene = new Scene(image).withLedger();
        try (OtherOperator other = new OtherOperator(scene.cluster, image, 3)) {
            scene.entersAndIsMadeAnew("patch", "cache-1");
            scene.awaitWrites(600);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
        }
    }

    @Test
    void a_replica_that_is_attached_again_each_time_stays_one() {
        scene = new Scene("valkey:9.1", spec -> spec.replicasPerPrimary(2)).withLedger();
        try (OtherOperator other = new OtherOperator(scene.cluster, "valkey:9.1", 3)) {
            scene.maintenances.on("patch", "cache-4");
            scene.maintenances.await(
                    "patch",
                    "left a replica",
                    m -> Maintenances.has(
                                    m, ConditionType.ReplicasEvicted, ConditionStatus.False, Finding.AttachedByOthers)
                            && Maintenances.has(m, ConditionType.Ready, ConditionStatus.True, Reason.InMaintenance));
            assertEquals(
                    2,
                    other.done().stream()
                            .filter(done -> done.startsWith("cache-4 replicates"))
                            .count(),
                    other::toString);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
        }
    }

    @Test
    void a_primary_without_replica_is_filled_again_and_a_person_is_told_whom_to_pause() {
        String image = "valkey:9.1";
        scene = new Scene(image, spec -> spec.replicasPerPrimary(0)).withLedger();
        try (OtherOperator other = new OtherOperator(scene.cluster, image, 3)) {
            scene.maintenances.on("patch", "cache-1");
            assertPauseIsAskedFor(scene.maintenances.awaitStalled("patch", Reason.UndoneByOthers));
            scene.awaitLooks();
            assertTrue(scene.servesSlots("cache-1"), other::toString);
        }
        scene.edit("patch", spec -> spec.setReason("the other one is paused"));
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(scene.servesSlots("cache-1"));
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertOpened();
    }

    @Test
    void no_slot_moves_beside_valkey_operator_until_the_pod_confirms_its_pause() {
        scene = new Scene("valkey:9.1", spec -> spec.replicasPerPrimary(0));
        var pod = scene.ground.client.pods().inNamespace(scene.ground.namespace).withName("cache-1");
        pod.patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"labels\": {\"valkey.io/cluster\": \"cache\"}}}");
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitStalled("patch", Reason.UndoneByOthers);
        scene.assertRestored();

        pod.patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"annotations\": {\"redis-maintenance.dev/operator-paused\": \"true\"}}}");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(scene.servesSlots("cache-1"));
    }

    @Test
    void a_whole_machine_is_taken_out_and_comes_back() {
        scene = new Scene("valkey:9.1").withLedger();
        String machine = scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cache-1")
                .get()
                .getSpec()
                .getNodeName();
        List<String> there = scene.ground.client.pods().inNamespace(scene.ground.namespace).list().getItems().stream()
                .filter(p -> machine.equals(p.getSpec().getNodeName()))
                .map(p -> p.getMetadata().getName())
                .toList();
        try (OtherOperator other = new OtherOperator(scene.cluster, "valkey:9.1", 3)) {
            scene.maintenances.on("patch", null, spec -> spec.setNodeName(machine));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            there.forEach(scene.cluster::recreatePod);
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.awaitWrites(600);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
        }
    }

    @Test
    void an_operator_that_aborts_each_full_copy_is_named_and_the_return_ends_once_it_is_paused() {
        String image = "redis:7.0";
        scene = new Scene(image, spec -> spec.args("--repl-backlog-size", "16384", "--cluster-node-timeout", "15000"));
        scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cache-1")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"labels\": {\"app.kubernetes.io/managed-by\": \"redis-operator\"}}}");
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        try (OtherOperator other = new OtherOperator(scene.cluster, image, 3);
                Jedis primary = scene.cluster.jedis("cache-4")) {
            // The delay is the server's default. The large value breaks the replication link and exceeds the backlog,
            // so the replica needs a full copy.
            primary.configSet("repl-diskless-sync-delay", "5");
            primary.configSet("client-output-buffer-limit", "replica 100kb 0 0");
            primary.set(primary.randomKey().getBytes(StandardCharsets.UTF_8), new byte[5 << 20]);
            scene.awaitThat("attached again", () -> other.done().contains("cache-1 is attached again"));

            scene.maintenances.delete("patch");
            NodeMaintenance told = scene.maintenances.awaitStalled("patch", Reason.CopyRestarts);
            String message = ConditionList.find(told, ConditionType.Stalled)
                    .orElseThrow()
                    .getMessage();
            assertTrue(message.contains("managed-by: redis-operator) may abort each copy"), message);
        }
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }

    private static void assertPauseIsAskedFor(NodeMaintenance told) {
        Condition stalled = ConditionList.find(told, ConditionType.Stalled).orElseThrow();
        assertTrue(
                stalled.getMessage().contains("got slots back twice")
                        && stalled.getMessage().contains("Pause that operator"),
                stalled::getMessage);
    }
}
