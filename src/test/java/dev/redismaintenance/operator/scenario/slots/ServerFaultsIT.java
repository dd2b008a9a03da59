package dev.redismaintenance.operator.scenario.slots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.RedirectedCommands;
import dev.redismaintenance.ground.RepeatedWrites;
import dev.redismaintenance.ground.WholeValue;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Meets the known faults of the tested servers through the operator. Each of them loses data without its precaution. */
class ServerFaultsIT {
    private static final String VALKEY = "valkey:9.1";
    private static final String POD = "cache-1";

    private Scene scene;

    @AfterEach
    void stop() {
        scene.close();
    }

    @Core
    @Test
    void increments_during_a_migration_stay_in_their_database() {
        scene = new Scene(VALKEY, spec -> spec.smallSecondShard().args("--cluster-databases", "2"));
        String key = tag() + "counter";
        try (RedirectedCommands first = client(0);
                RedirectedCommands second = client(1);
                RepeatedWrites writes = new RepeatedWrites(_ -> first.send("INCR", key))) {
            second.send("SET", key, 0);
            // A large value makes the snapshot of an atomic migration last long enough for increments to arrive.
            second.send("SETRANGE", key + ":large", 20_000_000, "x");
            writes.awaitMore(10);
            begin();
            awaitInMaintenance();
            end();
            assertEquals(String.valueOf(writes.stop()), first.send("GET", key));
            assertEquals("0", second.send("GET", key));
        }
    }

    @ParameterizedTest
    @Variants(
            value = {VALKEY, "redis:8.8"},
            inShortTier = 2)
    void pending_entries_of_trimmed_messages_stay(String image) {
        scene = new Scene(image, spec -> spec.smallSecondShard());
        String stream = tag() + "stream";
        try (RedirectedCommands client = client(0)) {
            client.send("XGROUP", "CREATE", stream, "group", 0, "MKSTREAM");
            IntStream.range(0, 1200).forEach(i -> client.send("XADD", stream, "*", "number", i));
            client.send("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", stream, ">");
            client.send("XTRIM", stream, "MAXLEN", 900);
            List<String> pending = WholeValue.pending(client, stream);
            assertEquals(1200, pending.size());

            begin();
            awaitInMaintenance();
            assertEquals(pending, WholeValue.pending(client, stream));
            end();
            assertEquals(pending, WholeValue.pending(client, stream));
        }
    }

    @Test
    void no_slot_moves_while_a_client_sends_msetex() {
        scene = new Scene(VALKEY, spec -> spec.smallSecondShard());
        String tag = tag();
        try (RedirectedCommands client = client(0);
                RepeatedWrites writes = new RepeatedWrites(i -> msetex(client, tag + i))) {
            writes.awaitMore(10);
            begin();
            scene.maintenances.awaitStalled("patch", Reason.MigrationUnsafe);
            scene.assertRestored();

            int acknowledged = writes.stop();
            resetStatistics();
            awaitInMaintenance();
            end();
            IntStream.range(0, acknowledged).forEach(i -> assertEquals("value", client.send("GET", tag + i)));
        }
    }

    @Test
    void a_migration_stops_when_a_client_begins_to_send_msetex() {
        scene = new Scene(VALKEY, spec -> spec.replicasPerPrimary(0));
        scene.cluster.loadData(30_000_000);
        String key = tag() + "key";
        begin();
        scene.maintenances.awaitMoving("patch");
        try (Jedis source = scene.cluster.jedis(POD)) {
            source.sendCommand(() -> "MSETEX".getBytes(UTF_8), "1", key, "value");
            scene.maintenances.awaitStalled("patch", Reason.MigrationUnsafe);
            assertTrue(scene.servesSlots(POD));
            assertFalse(source.clusterNodes().contains("["), "no slot is left open");
        }
    }

    @Test
    void writes_to_slots_that_have_left_keep_the_pod_and_are_not_deleted_by_the_return() {
        scene = new Scene(VALKEY, spec -> spec.smallSecondShard());
        String tag = tag();
        begin();
        awaitInMaintenance();
        try (RedirectedCommands client = client(0);
                Jedis emptied = scene.cluster.jedis(POD)) {
            IntStream.range(0, 7).forEach(i -> msetex(client, tag + i));
            scene.awaitLooks();
            scene.maintenances.awaitStalled("patch", Reason.KeysLeftBehind);
            scene.awaitThat(
                    "the number of keys is named", () -> stalledMessage().contains("has 7 keys"));
            scene.awaitThat("the pod is not drainable", () -> !"true".equals(label(MarkText.DRAINABLE)));

            scene.maintenances.delete("patch");
            scene.maintenances.awaitStalled("patch", Reason.MigrationUnsafe);
            resetStatistics();
            scene.maintenances.awaitStalled("patch", Reason.KeysLeftBehind);
            List<String> left = emptied.scan("0").getResult();
            assertEquals(7, left.size());

            left.forEach(key -> client.send("SET", key, "value"));
            emptied.flushAll();
            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
            left.forEach(key -> assertEquals("value", emptied.get(key)));
        }
    }

    @ParameterizedTest
    @Variants({VALKEY, "redis:8.8", "redis:7.0"})
    void a_failover_waits_for_a_second_replica_that_loads_its_copy(String image) {
        scene = new Scene(
                image,
                spec -> spec.replicasPerPrimary(2)
                        .args(
                                "--enable-debug-command",
                                "yes",
                                "--rdbcompression",
                                "no",
                                "--loading-process-events-interval-bytes",
                                "1024"));
        String key = tag() + "key";
        try (Jedis primary = scene.cluster.jedis(POD);
                Jedis loading = scene.cluster.jedis("cache-7");
                RedirectedCommands client = client(0)) {
            assertEquals(
                    scene.cluster.nodeId(POD),
                    scene.placement().of(loading.clusterMyId()).primaryId());
            loading.configSet("key-load-delay", "40000");
            primary.sendCommand(() -> "DEBUG".getBytes(UTF_8), "CHANGE-REPL-ID");
            loading.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "master");
            scene.awaitThat(
                    "the copy is being loaded",
                    () -> loading.info("persistence").contains("\nloading:1"));
            client.send("SET", key, "written during the copy");

            scene.maintenances.on("patch", POD);
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            assertTrue(scene.steps().contains("Handover"), scene.steps()::toString);
            // Once it has its copy, the operator may also choose this replica as the new primary.
            scene.awaitThat("the replica is in sync, or has taken over", () -> {
                String replication = loading.info("replication");
                return replication.contains("master_link_status:up") || replication.contains("role:master");
            });
            loading.readonly();
            scene.awaitThat("the replica has the write", () -> "written during the copy".equals(loading.get(key)));
        }
    }

    private String tag() {
        try (Jedis owner = scene.cluster.jedis(POD)) {
            return RedirectedCommands.tagsOn(owner, 1).getFirst();
        }
    }

    private RedirectedCommands client(int database) {
        return new RedirectedCommands(scene.cluster.address(POD), database);
    }

    private static void msetex(RedirectedCommands client, String key) {
        assertEquals(1L, client.send("MSETEX", 1, key, "value", "EX", 3600));
    }

    private void resetStatistics() {
        for (String pod : scene.cluster.pods()) {
            try (Jedis server = scene.cluster.jedis(pod)) {
                server.configResetStat();
            }
        }
    }

    private String label(String name) {
        return scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName(POD)
                .require()
                .getMetadata()
                .getLabels()
                .get(name);
    }

    private String stalledMessage() {
        return scene.maintenances
                .condition("patch", ConditionType.Stalled)
                .orElseThrow()
                .getMessage();
    }

    private void begin() {
        scene.maintenances.on("patch", POD, spec -> spec.setDemoteNode(false));
    }

    private void awaitInMaintenance() {
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(scene.servesSlots(POD));
    }

    private void end() {
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }
}
