package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Servers that are nearly full, or have different limits, keep their keys during a maintenance as they do without one. */
class MemoryLimitsIT {
    private static final long CONTAINER = 128 << 20;
    /** cache-1 owns the slot of this key. */
    private static final String TAG = "{c}";

    private Scene scene;

    @AfterEach
    void stop() {
        scene.close();
    }

    @Core
    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:8.0"})
    void a_replica_with_a_smaller_maxmemory_is_not_promoted(String image) {
        scene = new Scene(image);
        fill("cache-1", 150);
        try (Jedis jedis = scene.cluster.jedis("cache-4")) {
            jedis.configSet("maxmemory", "6mb");
            jedis.configSet("maxmemory-policy", "allkeys-lru");
        }
        overwrite("cache-1", 1);
        long keys = scene.cluster.keys();
        scene.awaitThat("without a maintenance the replica holds all keys", () -> keys("cache-4") == keys("cache-1"));

        scene.maintenances.on("patch", "cache-1", spec -> spec.setDemoteNode(true));
        scene.maintenances.awaitStalled("patch", Reason.NoEligibleReplica);
        String why = message(ConditionType.Ready);
        assertTrue(why.contains("cache-4 cannot hold the") && why.contains("maxmemory is 6.0 MiB"), why);
        scene.edit("patch", spec -> spec.setDemoteNode(null));
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertFalse(scene.servesSlots("cache-4"));
        assertEquals(keys, scene.cluster.keys());
        end();
        assertEquals(keys, scene.cluster.keys());
    }

    /**
     * The test's kubelet enforces no memory limit, so the test compares the peak memory of the server process with the
     * limit.
     */
    @ParameterizedTest
    @ValueSource(strings = {"redis:8.0", "valkey:9.1"})
    void a_container_that_is_three_quarters_full_stays_below_its_limit(String image) throws IOException {
        scene = new Scene(image, limited(spec -> spec.spares(1)));
        fill("cache-1", 800);
        overwrite("cache-1", 7000);
        assertTrue(peak("cache-1") < CONTAINER, "without a maintenance: " + peak("cache-1"));
        long keys = scene.cluster.keys();

        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        overwrite("cache-4", 7000);
        assertTrue(peak("cache-4") < CONTAINER, "with one: " + peak("cache-4"));
        assertEquals(0, stat("cache-4", "total_forks"), "no copy for the spare");
        end();
        assertEquals(keys, scene.cluster.keys());
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:8.8", "valkey:9.1"})
    void slots_leave_a_server_without_room_for_a_fork_key_by_key_and_return(String image) {
        scene = new Scene(image, limited(spec -> spec.replicasPerPrimary(0).spares(1)))
                .trustingValkey()
                .withLedger();
        fill("cache-1", 720);
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertSentKeyByKey("cache-1");
        end();
        assertSentKeyByKey("cache-3");
        try (Jedis jedis = scene.cluster.jedis("cache-1")) {
            assertEquals(
                    720,
                    jedis.exists(IntStream.range(0, 720).mapToObj(i -> TAG + i).toArray(String[]::new)));
        }
    }

    /**
     * The moved keys would fit beside the target's own data. But the migration also fills the target's replication
     * backlog, which is still empty in a cluster with few writes.
     */
    @ParameterizedTest
    @ValueSource(strings = {"redis:8.0", "redis:8.8", "valkey:9.1"})
    void slots_do_not_move_to_a_primary_that_would_evict_keys_for_its_backlog(String image) {
        scene = new Scene(image, MemoryLimitsIT::largeBacklog);
        fill("cache-1", 200);
        limit("cache-0", "36mb");
        limit("cache-2", "36mb");
        long keys = scene.cluster.keys();

        scene.maintenances.on("patch", "cache-1", spec -> spec.setDemoteNode(false));
        scene.maintenances.awaitStalled("patch", Reason.InsufficientCapacity);
        String why = message(ConditionType.Ready);
        assertTrue(why.contains("once the replication backlog has grown by"), why);
        assertEquals(keys, scene.cluster.keys());
        limit("cache-0", "64mb");
        limit("cache-2", "64mb");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        end();
        assertEquals(keys, scene.cluster.keys());
    }

    @Test
    void slots_do_not_return_to_a_redis_that_would_evict_keys_for_the_backlog_that_it_began_by_sending_them() {
        scene = new Scene("redis:8.8", spec -> largeBacklog(spec.replicasPerPrimary(0)));
        fill("cache-1", 200);
        limit("cache-1", "36mb");
        long keys = scene.cluster.keys();

        scene.maintenances.on("patch", "cache-1", spec -> spec.setDryRun(true));
        scene.awaitThat(
                "the dry run names the cost",
                () -> message(ConditionType.ReducedRedundancy).contains("The return of the slots may be refused"));
        scene.edit("patch", spec -> spec.setDryRun(false));
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        scene.maintenances.delete("patch");
        scene.maintenances.awaitStalled("patch", Reason.InsufficientCapacity);
        limit("cache-1", "72mb");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
        assertEquals(keys, scene.cluster.keys());
    }

    @Test
    void a_valkey_without_replicas_needs_no_room_for_a_backlog() {
        scene = new Scene("valkey:9.1", spec -> largeBacklog(spec.replicasPerPrimary(0))).trustingValkey();
        fill("cache-1", 200);
        scene.cluster.pods().forEach(pod -> limit(pod, "36mb"));
        long keys = scene.cluster.keys();

        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        end();
        assertEquals(keys, scene.cluster.keys());
    }

    private static ClusterSpec largeBacklog(ClusterSpec spec) {
        return spec.args("--repl-backlog-size", "30mb", "--maxmemory-policy", "allkeys-lru");
    }

    private String message(ConditionType type) {
        return scene.maintenances
                .condition("patch", type)
                .map(Condition::getMessage)
                .orElse("");
    }

    private void limit(String pod, String maxmemory) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            jedis.configSet("maxmemory", maxmemory);
        }
    }

    /**
     * Checks that the server has sent its slots with {@code MIGRATE}. One fork is allowed: the last slot moves
     * separately, when the server is empty and has room for a fork.
     */
    private void assertSentKeyByKey(String pod) {
        assertTrue(stat(pod, "total_forks") <= 1);
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            assertTrue(jedis.info("commandstats").contains("cmdstat_migrate:"));
        }
    }

    private static UnaryOperator<ClusterSpec> limited(UnaryOperator<ClusterSpec> more) {
        return spec -> more.apply(spec)
                .args("--save", "")
                .pods(pod -> new PodBuilder(pod)
                        .editSpec()
                        .editFirstContainer()
                        .editOrNewResources()
                        .addToLimits("memory", new Quantity(String.valueOf(CONTAINER)))
                        .endResources()
                        .endContainer()
                        .endSpec()
                        .build());
    }

    private void end() {
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }

    private void fill(String pod, int keys) {
        write(pod, keys, keys, "x".repeat(100_000));
    }

    private void overwrite(String pod, int times) {
        write(pod, times, 1, "y".repeat(10_000));
    }

    /**
     * Writes values, and regularly waits for the replicas, so that the size of their output buffers does not depend on
     * the load of the machine.
     */
    private void write(String pod, int times, int keys, String value) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            int replicas = (int) InfoText.parse(jedis.info("replication")).requiredNumber("connected_slaves");
            for (int i = 0; i < times; i++) {
                jedis.set(TAG + i % keys, value);
                if (i % 20 == 0) {
                    jedis.waitReplicas(replicas, 1500);
                }
            }
        }
    }

    private long keys(String pod) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            return jedis.dbSize();
        }
    }

    private long stat(String pod, String name) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            return InfoText.parse(jedis.info("stats")).requiredNumber(name);
        }
    }

    private long peak(String pod) throws IOException {
        long pid = scene.ground.kubelet.pid(scene.ground.namespace + "/" + pod).orElseThrow();
        return Files.readAllLines(Path.of("/proc", String.valueOf(pid), "status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElseThrow();
    }
}
