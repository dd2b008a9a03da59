package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.support.Admission;
import dev.redismaintenance.operator.support.CordonTape;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the maintenance of a worker with two pods when a quota or an admission policy refuses the operator's writes.
 * The servers are real.
 */
class AdmissionIT {
    private static final String NAME = "worker";
    private static final ExtraMetadata TEAM =
            new ExtraMetadata(Map.of("team", "caches"), Map.of("example.com/contact", "a@example.com"));

    @Test
    void the_worker_stays_schedulable_until_the_quota_has_room_for_both_snapshots() {
        try (Scene scene = new Scene("valkey:9.1");
                Admission admission = new Admission(scene.ground);
                CordonTape cordon = new CordonTape(scene.ground.client, worker(scene))) {
            admission.quota("configmaps", 3, 3);
            scene.maintenances.on(NAME, null, spec -> {
                spec.setNodeName(worker(scene));
                spec.setDryRun(true);
            });
            awaitRefusal(scene, "dry run: it would be refused: the API server refuses to create configmaps: ");

            scene.edit(NAME, spec -> spec.setDryRun(false));
            awaitRefusal(scene, "the API server refuses to create configmaps: configmaps \"maintenance-cache-");
            assertTrue(message(scene)
                    .endsWith("limited: configmaps=3. Raise that ResourceQuota, or delete objects that it counts"));

            admission.quota("configmaps", 3, 4);
            awaitRefusal(scene, "ResourceQuota objects has too little room for the snapshots");

            admission.quota("count/nodemaintenances.redis-maintenance.dev", 1, 2);
            awaitRefusal(scene, "ResourceQuota objects has too little room for the NodeMaintenances");
            assertEquals(List.of("open"), cordon.changes());
            scene.assertRestored();

            admission.quota("configmaps", 3, 5);
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            scene.maintenances.delete(NAME);
            scene.maintenances.awaitGone(NAME);
            scene.assertRestored();
        }
    }

    @Test
    void a_policy_that_demands_a_label_is_named_and_then_met_by_the_setting() {
        try (Scene scene = new Scene("valkey:9.1");
                Admission admission = new Admission(scene.ground);
                CordonTape cordon = new CordonTape(scene.ground.client, worker(scene))) {
            Ground ground = scene.ground;
            admission.policy(
                    "[CREATE]",
                    "has(object.metadata.labels) && 'team' in object.metadata.labels",
                    "Invalid",
                    "the label team is required");
            scene.maintenances.on(NAME, null, spec -> spec.setNodeName(worker(scene)));
            awaitRefusal(scene, "the API server refuses to create ");
            assertTrue(message(scene).contains("denied request: the label team is required"), message(scene));
            assertTrue(message(scene).endsWith("set them in the chart value createdObjects"), message(scene));
            assertEquals(List.of("open"), cordon.changes());
            scene.stopOperator();

            KubernetesClient account = ground.account();
            try (RunningOperator operator = new RunningOperator(
                    account, ground.namespace, plain -> new Fabric8Kubernetes(account, TEAM), s -> s, Scene.QUICK)) {
                scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
                assertExtra(scene.maintenances.snapshots());
                assertExtra(ground.client
                        .leases()
                        .inNamespace(ground.namespace)
                        .list()
                        .getItems());
                assertExtra(ground.client
                        .v1()
                        .events()
                        .inNamespace(ground.namespace)
                        .list()
                        .getItems());
                assertExtra(List.of(scene.maintenances.get(NAME + "-cache-0").orElseThrow()));
                scene.maintenances.delete(NAME);
                scene.maintenances.awaitGone(NAME);
            }
            scene.assertRestored();
        }
    }

    private static void assertExtra(List<? extends HasMetadata> objects) {
        assertFalse(objects.isEmpty());
        for (HasMetadata object : objects) {
            assertEquals("caches", object.getMetadata().getLabels().get("team"), object::toString);
            assertEquals(
                    "a@example.com",
                    object.getMetadata().getAnnotations().get("example.com/contact"),
                    object::toString);
        }
    }

    private static String worker(Scene scene) {
        return scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cache-0")
                .get()
                .getSpec()
                .getNodeName();
    }

    private static String message(Scene scene) {
        return scene.maintenances
                .condition(NAME, ConditionType.Ready)
                .orElseThrow()
                .getMessage();
    }

    private static void awaitRefusal(Scene scene, String beginning) {
        scene.maintenances.await(
                NAME,
                beginning,
                resource -> ConditionList.find(resource, ConditionType.Stalled)
                        .filter(c -> c.getReason().equals(Reason.ApiServerRefuses.name())
                                && c.getMessage().startsWith(beginning))
                        .isPresent());
    }
}
