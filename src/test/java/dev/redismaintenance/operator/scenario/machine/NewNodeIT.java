package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.PodController;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster whose pods all run on one worker, so the operator has to move a pod to another worker before it can
 * fail over. At first, a PodDisruptionBudget refuses the eviction and all workers are cordoned. The test uses real
 * servers and a real API server.
 */
class NewNodeIT {
    private static final String NODE = "worker-1";

    @Test
    void an_automatic_maintenance_waits_for_the_budget_and_then_for_a_node() {
        try (Ground ground = new Ground();
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .name("cache")
                        .image("valkey:9.1")
                        .primaries(3)
                        .replicasPerPrimary(1)
                        .layout(NODE, NODE, NODE, NODE, NODE, NODE)
                        .pods(NewNodeIT::optedIn)
                        .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0")
                        .create();
                PodController controller = new PodController(ground.client, ground.namespace, 6);
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace);
                Traffic traffic = Traffic.on(cluster).start()) {
            controller.budget(0);
            ground.kubelet.nodes().forEach(node -> cordon(ground, node, true));
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            String uid = first(ground).getMetadata().getUid();

            ground.client.resource(automatic(ground)).create();
            maintenances.await(
                    NODE,
                    "left to the drain",
                    m -> Maintenances.has(m, ConditionType.Ready, ConditionStatus.False, Reason.EvictingPods));
            maintenances.awaitStalled(NODE, Reason.BudgetRefuses);
            assertEquals(uid, first(ground).getMetadata().getUid());
            assertNull(first(ground).getMetadata().getDeletionTimestamp());

            ground.client
                    .policy()
                    .v1()
                    .podDisruptionBudget()
                    .inNamespace(ground.namespace)
                    .delete();
            Awaitility.await("a pending pod")
                    .atMost(Duration.ofSeconds(90))
                    .until(
                            () -> first(ground),
                            pod -> pod != null && pod.getSpec().getNodeName() == null);

            cordon(ground, "worker-2", false);
            maintenances.awaitGone(NODE + "-cache-3");
            assertEquals("worker-2", first(ground).getSpec().getNodeName());
            traffic.awaitWrites(200);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost(), report::toString);
        }
    }

    private static Pod optedIn(Pod pod) {
        return new PodBuilder(PodController.owned(pod))
                .editMetadata()
                .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                .endMetadata()
                .build();
    }

    private static NodeMaintenance automatic(Ground ground) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(ApiCalls.named(ground.namespace, NODE)
                .addToLabels(AutomaticMaintenance.LABEL, "true")
                .build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName(NODE);
        return m;
    }

    private static Pod first(Ground ground) {
        return ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withName("cache-3")
                .get();
    }

    private static void cordon(Ground ground, String node, boolean unschedulable) {
        Ground.edit(ground.client.nodes().withName(node), n -> {
            n.getSpec().setUnschedulable(unschedulable);
            return n;
        });
    }
}
