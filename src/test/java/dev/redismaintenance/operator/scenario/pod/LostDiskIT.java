package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Does a node whose pod came back with an empty disk get its role, slots, data and replica back under its new id, and is the old id gone? */
class LostDiskIT {
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({"valkey:8.1, on the way out", "redis:7.0, in maintenance", "valkey:9.1, in maintenance and joined by somebody before"})
    void a_node_that_lost_its_disk_gets_its_place_back(String image, String when) {
        try (Scene scene = new Scene(image)) {
            Maintenances maintenances = scene.maintenances;
            String old = scene.cluster.nodeId("cache-1");
            long keys = keys(scene, "cache-1");
            scene.withLedger();
            maintenances.on("patch", "cache-1");
            maintenances.awaitReady("patch", Reason.InMaintenance);
            boolean joined = when.endsWith("joined by somebody before");
            if (joined) {
                scene.stopOperator();
            }
            scene.recreateOnAnEmptyDisk("cache-1");
            String now = scene.cluster.nodeId("cache-1");
            assertNotEquals(old, now);
            if (joined) {
                join(scene, "cache-1", old, "cache-4");
                scene.startOperator();
            }

            if (when.startsWith("in maintenance")) {
                scene.awaitThat("the old id is forgotten", () -> knowing(scene, old).isEmpty());
                maintenances.awaitReady("patch", Reason.InMaintenance);
            }
            maintenances.delete("patch");
            maintenances.awaitGone("patch");

            Placement placement = scene.cluster.placement();
            assertEquals(scene.placement().of(old).slots(), placement.of(now).slots());
            assertEquals(now, placement.of(scene.cluster.nodeId("cache-4")).primaryId());
            for (String pod : List.of("cache-0", "cache-2", "cache-3", "cache-5")) {
                String id = scene.cluster.nodeId(pod);
                assertEquals(scene.placement().of(id), placement.of(id), pod);
            }
            assertEquals(List.of(), knowing(scene, old));
            scene.deleteLedger();
            assertEquals(keys, keys(scene, "cache-1"));
            scene.assertOpened();
        }
    }

    /** The node timeout is longer than this test waits, so no node ever marks the old ID as failed. */
    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.0", "valkey:9.1"})
    void the_successor_of_a_replica_does_not_wait_for_the_node_timeout(String image) {
        try (Scene scene = new Scene(image)) {
            String old = scene.cluster.nodeId("cache-1");
            String address = scene.cluster.ip("cache-1");
            long keys = keys(scene, "cache-1");
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            for (String pod : scene.cluster.pods()) {
                try (Jedis jedis = scene.cluster.jedis(pod)) {
                    jedis.configSet("cluster-node-timeout", "600000");
                }
            }
            scene.recreateOnAnEmptyDisk("cache-1");
            // another ID at the old address would prove at once that the old one is dead
            assertNotEquals(address, scene.cluster.ip("cache-1"));

            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");

            assertEquals(scene.placement().of(old).slots(), scene.cluster.placement().of(scene.cluster.nodeId("cache-1")).slots());
            assertEquals(List.of(), knowing(scene, old));
            assertEquals(keys, keys(scene, "cache-1"));
        }
    }

    /** As the operator of a cluster does it that looks more often than ours. */
    private static void join(Scene scene, String pod, String old, String primary) {
        String id = scene.cluster.nodeId(pod);
        try (Jedis jedis = scene.cluster.jedis("cache-0")) {
            jedis.clusterMeet(scene.cluster.ip(pod), 6379);
        }
        String primaryId = scene.cluster.nodeId(primary);
        scene.awaitThat("all know each other", () -> knowing(scene, id).size() == 6 && knowing(scene, primaryId).size() == 6);
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            jedis.clusterReplicate(primaryId);
        }
        knowing(scene, old).forEach(other -> {
            try (Jedis jedis = scene.cluster.jedis(other)) {
                jedis.clusterForget(old);
            }
        });
    }

    /** The pods whose servers still list this id. */
    private static List<String> knowing(Scene scene, String id) {
        return scene.cluster.pods().stream().filter(pod -> {
            try (Jedis jedis = scene.cluster.jedis(pod)) {
                return jedis.clusterNodes().contains(id);
            }
        }).toList();
    }

    private static long keys(Scene scene, String pod) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            return jedis.dbSize();
        }
    }
}
