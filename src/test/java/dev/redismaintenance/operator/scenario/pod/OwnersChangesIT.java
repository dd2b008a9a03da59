package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ServerRunAnnotation;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClusterResetType;

/**
 * Tests on real servers that the operator joins a pod that restarts empty to the cluster, but does not join the pod
 * again after the owner has removed it.
 */
class OwnersChangesIT {
    private static final String POD = "cache-4";

    /**
     * The operator must not rejoin a node that a person has removed. It recognises a former member by an annotation on
     * the NodeMaintenance, or else by the server's cluster epoch. With {@code noted} false, the test deletes the
     * annotation, so that only the epoch is left.
     */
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
                    m -> ServerRunAnnotation.of(m)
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
                            m.getMetadata().getAnnotations().remove(ServerRunAnnotation.ANNOTATION);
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

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void a_replica_that_its_owner_has_moved_returns_to_its_new_shard_after_it_has_lost_its_disk(String image) {
        try (Scene scene = new Scene(image)) {
            scene.maintenances.on("patch", POD);
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            String primary = scene.cluster.nodeId("cache-0");
            try (Jedis jedis = scene.cluster.jedis(POD)) {
                jedis.clusterReplicate(primary);
            }
            scene.cluster.awaitHealthy(Duration.ofSeconds(30));

            scene.recreateOnAnEmptyDisk(POD);
            scene.mode("patch", Mode.Off);

            scene.maintenances.awaitReady("patch", Reason.Restored);
            scene.cluster.awaitHealthy(Duration.ofSeconds(30));
            try (Jedis jedis = scene.cluster.jedis(POD)) {
                assertEquals(
                        primary,
                        Placement.parse(jedis.clusterNodes())
                                .of(jedis.clusterMyId())
                                .primaryId());
            }
        }
    }

    @Test
    void a_primary_returns_to_its_shard_without_a_slot_that_its_owner_has_moved() {
        try (Scene scene = new Scene("valkey:9.1")) {
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            String target = scene.cluster.nodeId("cache-0");
            try (Jedis from = scene.cluster.jedis(POD);
                    Jedis to = scene.cluster.jedis("cache-0")) {
                from.clusterGetKeysInSlot(5461, 1000).forEach(from::del);
                to.clusterSetSlotImporting(5461, from.clusterMyId());
                to.clusterSetSlotNode(5461, target);
                from.clusterSetSlotNode(5461, target);
            }
            scene.cluster.awaitHealthy(Duration.ofSeconds(30));

            scene.mode("patch", Mode.Off);

            NodeMaintenance over = scene.maintenances.awaitReady("patch", Reason.Restored);
            String told = ConditionList.find(over, ConditionType.Restored)
                    .orElseThrow()
                    .getMessage();
            assertTrue(told.contains("cache-1 was primary of [5461-10921] and is primary of [5462-10921]"), told);
        }
    }

    /** Sends the commands of {@code --cluster del-node}. The real tool uses a soft reset. */
    private static void remove(Scene scene, String id, ClusterResetType reset) {
        for (String other : scene.cluster.pods()) {
            try (Jedis jedis = scene.cluster.jedis(other)) {
                // Newer servers pass CLUSTER FORGET on to each other, so a server may have forgotten the node already.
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
