package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.RunNotes;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClusterResetType;

/** On real servers, the operator joins a pod that starts empty, and leaves it out once its owner has removed it. */
class OwnersChangesIT {
    private static final String POD = "cache-4";

    /** Without the note, as after a removal while no operator ran, only the server's epoch shows that it was a member. */
    @ParameterizedTest(name = "{0}, reset {1}, note {2}")
    @CsvSource({"redis:7.0, SOFT, false", "valkey:9.1, SOFT, false", "valkey:9.1, HARD, true"})
    void a_node_that_its_owner_has_removed_stays_out(String image, ClusterResetType reset, boolean noted) {
        try (Scene scene = new Scene(image)) {
            scene.maintenances.on("patch", POD);
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.recreateOnAnEmptyDisk(POD);
            String id = scene.cluster.nodeId(POD);
            scene.maintenances.await(
                    "patch",
                    "the new node is in place",
                    m -> RunNotes.of(m)
                            .filter(run -> run.node().value().equals(id))
                            .isPresent());

            scene.stopOperator();
            if (!noted) {
                scene.ground
                        .client
                        .resources(NodeMaintenance.class)
                        .inNamespace(scene.ground.namespace)
                        .withName("patch")
                        .edit(m -> {
                            m.getMetadata().getAnnotations().remove(RunNotes.ANNOTATION);
                            return m;
                        });
            }
            remove(scene, id, reset);
            scene.startOperator();
            scene.mode("patch", Mode.Off);

            NodeMaintenance over = scene.maintenances.awaitReady("patch", Reason.Restored);
            String told = ConditionList.find(over, ConditionType.Restored)
                    .orElseThrow()
                    .getMessage();
            assertTrue(told.contains(POD + " is no longer a member"), told);
            assertEquals(
                    List.of(),
                    scene.steps().stream()
                            .filter(step -> step.startsWith("Meet"))
                            .toList());
            try (Jedis jedis = scene.cluster.jedis(POD)) {
                assertEquals(1, jedis.clusterNodes().lines().count());
            }
        }
    }

    /** These are the commands of {@code --cluster del-node}, which resets softly. */
    private static void remove(Scene scene, String id, ClusterResetType reset) {
        for (String other : scene.cluster.pods()) {
            try (Jedis jedis = scene.cluster.jedis(other)) {
                // newer servers tell each other
                if (!other.equals(POD) && jedis.clusterNodes().contains(id)) {
                    jedis.clusterForget(id);
                }
            }
        }
        try (Jedis jedis = scene.cluster.jedis(POD)) {
            jedis.clusterReset(reset);
        }
    }
}
