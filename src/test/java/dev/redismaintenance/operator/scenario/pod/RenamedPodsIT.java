package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Deployment recreates a pod under another name. The operator finds the node in the new pod, and restores it. */
class RenamedPodsIT {
    private static final String HASH = "7d9f5c6b8";

    /** Each pod has its own Deployment. */
    private static Pod ofItsOwn(Pod pod) {
        return owned(pod, "apps/v1", "ReplicaSet", pod.getMetadata().getName() + "-" + HASH);
    }

    private static Pod ofOneDeployment(Pod pod) {
        return owned(pod, "apps/v1", "ReplicaSet", "cache-" + HASH);
    }

    private static Pod ofSomebodysKind(Pod pod) {
        return owned(pod, "example.org/v1", "SomeCluster", "cache");
    }

    private static Pod owned(Pod pod, String api, String kind, String name) {
        return new PodBuilder(pod)
                .editMetadata()
                .addToLabels("pod-template-hash", HASH)
                .addNewOwnerReference()
                .withApiVersion(api)
                .withKind(kind)
                .withName(name)
                .withUid("00000000-0000-0000-0000-000000000001")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .build();
    }

    @Test
    void with_its_volume_the_node_is_closed_and_restored_in_the_new_pod() {
        try (Scene scene = new Scene("redis:7.0", spec -> spec.pods(RenamedPodsIT::ofItsOwn))) {
            scene.withLedger();
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.cluster.replacePod("cache-1", "cache-1-fghij");
            awaitClosed(scene);

            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            assertEquals(scene.placement(), scene.cluster.placement());
            assertTraceless(scene);
        }
    }

    @ParameterizedTest(name = "pods of {0}")
    @CsvSource({"one Deployment", "a Deployment each", "an own kind"})
    void without_a_volume_the_new_server_takes_the_place_of_the_node(String owner) {
        try (Scene scene = new Scene("redis:7.0", spec -> kept(spec.withoutVolumes(), owner))) {
            String old = scene.cluster.nodeId("cache-1");
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.cluster.replacePod("cache-1", "cache-1-fghij");
            String now = scene.cluster.nodeId("cache-1-fghij");
            assertNotEquals(old, now);
            awaitClosed(scene);

            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            Placement placement = scene.cluster.placement();
            assertEquals(scene.placement().of(old).slots(), placement.of(now).slots());
            assertEquals(now, placement.of(scene.cluster.nodeId("cache-4")).primaryId());
            assertTraceless(scene);
        }
    }

    private static ClusterSpec kept(ClusterSpec spec, String owner) {
        return switch (owner) {
            case "one Deployment" -> spec.pods(RenamedPodsIT::ofOneDeployment);
            case "a Deployment each" -> spec.pods(RenamedPodsIT::ofItsOwn);
            default -> spec.pods(RenamedPodsIT::ofSomebodysKind);
        };
    }

    private static void awaitClosed(Scene scene) {
        scene.awaitThat("the new pod is marked", () -> scene.closed("cache-1-fghij"));
        scene.awaitThat(
                "the new pod is named",
                () -> scene.maintenances
                        .condition("patch", ConditionType.Closed)
                        .filter(c -> c.getMessage().contains("pod cache-1-fghij, created in place of cache-1,"))
                        .isPresent());
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(!scene.servesSlots("cache-1-fghij"));
    }

    private static void assertTraceless(Scene scene) {
        assertEquals(List.of(), scene.markedPods());
        assertEquals(0, scene.maintenances.snapshots().size());
    }
}
