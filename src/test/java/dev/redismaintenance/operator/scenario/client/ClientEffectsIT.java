package dev.redismaintenance.operator.scenario.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.RedirectedClient;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.operator.support.ShardSubscriber;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Tests that the dry run of a maintenance predicts how the connected Redis clients will be affected. */
class ClientEffectsIT {
    private final Scene scene = new Scene("valkey:9.1");

    @AfterEach
    void stop() {
        scene.close();
    }

    private String dryRun(String name, Consumer<NodeMaintenanceSpec> target) {
        scene.maintenances.on(name, null, target.andThen(spec -> spec.setDryRun(true)));
        NodeMaintenance planned = scene.maintenances.await(
                name, "planned", m -> !m.getStatus().getPlan().isEmpty());
        scene.maintenances.delete(name);
        scene.maintenances.awaitGone(name);
        return ConditionList.find(planned, ConditionType.ClientsAffected)
                .map(Condition::getMessage)
                .orElse("");
    }

    private static void assertSays(String message, String... parts) {
        assertEquals(
                List.of(),
                Stream.of(parts).filter(part -> !message.contains(part)).toList(),
                message);
    }

    @Test
    void the_dry_run_of_a_pod_and_of_its_worker_names_only_what_is_connected() {
        assertEquals(
                "While cache-0 is away, its shard has no replica: WAIT returns 0, and locks that rely on it fail",
                dryRun("unused", spec -> spec.setPodName("cache-0")));

        String key = RedirectedClient.keyOf(scene.cluster, "cache-0");
        String worker = scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cache-0")
                .get()
                .getSpec()
                .getNodeName();
        try (Jedis queue = scene.cluster.jedis("cache-0");
                Jedis reader = scene.cluster.jedis("cache-3");
                Jedis classic = scene.cluster.jedis("cache-0");
                ShardSubscriber sharded = new ShardSubscriber(scene.cluster, key);
                RedirectedClient spring =
                        new RedirectedClient(scene.cluster, "cache-0", "127.0.0.1", "Lettuce", false)) {
            queue.scriptLoad("return 1");
            queue.blpop(0.01, key + "queue");
            reader.readonly();
            classic.sendCommand(Protocol.Command.SUBSCRIBE, "news");

            String[] effects = {
                "NOSCRIPT",
                "Lettuce 6 is connected to cache-0",
                "WAIT returns 0",
                "Sharded subscriptions in the shard of cache-0",
                "subscriptions on cache-0",
                "so from cache-0 too",
                "blocking commands on cache-0"
            };
            assertSays(dryRun("pod", spec -> spec.setPodName("cache-0")), effects);
            assertSays(dryRun("worker", spec -> spec.setNodeName(worker)), effects);
            String ofReplica = dryRun("replica", spec -> spec.setPodName("cache-3"));
            assertSays(ofReplica, "WAIT returns 0", "so from cache-3 too");
            assertEquals(2, ofReplica.split("\\. ").length, ofReplica);
            assertTrue(sharded.connections() == 1 && spring.redirections() == 0);
        }
    }

    @Test
    void cached_scripts_are_named_while_the_maintenance_lasts() {
        try (Jedis jedis = scene.cluster.jedis("cache-0")) {
            jedis.scriptLoad("return 1");
        }
        scene.maintenances.on("patch", "cache-0");
        NodeMaintenance ready = scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(Maintenances.has(ready, ConditionType.ClientsAffected, ConditionStatus.True, Finding.ScriptsCached));

        scene.mode("patch", Mode.Off);
        assertFalse(ReportedStatus.is(
                scene.maintenances.awaitReady("patch", Reason.Restored), ConditionType.ClientsAffected));
    }
}
