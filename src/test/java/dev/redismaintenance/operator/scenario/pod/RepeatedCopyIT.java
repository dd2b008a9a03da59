package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Variants;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/** The writes during a full copy exceed the primary's output buffer, so the copy starts again and again. */
class RepeatedCopyIT {
    private static final String LIMIT = "client-output-buffer-limit";

    /** Redis 7.0 refuses CLUSTER NODES while it loads, and Valkey 9.1 answers it. */
    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:7.0"})
    void the_return_stalls_names_the_buffer_and_continues_when_that_is_raised(String image) {
        try (Scene scene = new Scene(
                image, spec -> spec.args("--repl-backlog-size", "16384", "--cluster-node-timeout", "15000"))) {
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            try (Jedis primary = scene.cluster.jedis("cache-4");
                    Jedis replica = scene.cluster.jedis("cache-1")) {
                // Slow the replica's loading of a full sync down to 1.5 seconds, and let it answer clients meanwhile.
                replica.configSet("key-load-delay", String.valueOf(1_500_000 / primary.dbSize()));
                replica.configSet("loading-process-events-interval-bytes", "1024");
                primary.configSet(LIMIT, "replica 100kb 0 0");
                byte[] key = primary.randomKey().getBytes(StandardCharsets.UTF_8);
                primary.set(key, new byte[5 << 20]);
                scene.awaitThat(
                        "out of sync", () -> !replica.info("replication").contains("master_link_status:up"));

                scene.maintenances.delete("patch");
                Awaitility.await("stalled")
                        .pollInSameThread()
                        .atMost(Duration.ofSeconds(50))
                        .until(() -> {
                            primary.set(key, new byte[1 << 20]);
                            return scene.maintenances
                                    .condition("patch", ConditionType.Stalled)
                                    .isPresent();
                        });
                var stalled = scene.maintenances
                        .condition("patch", ConditionType.Stalled)
                        .orElseThrow();
                assertTrue(stalled.getReason().equals(Reason.CopyRestarts.name()), stalled::toString);
                assertTrue(
                        stalled.getMessage().contains(LIMIT)
                                && stalled.getMessage().contains("cache-4"),
                        stalled::toString);
                primary.configSet(LIMIT, "replica 256mb 64mb 60");
            }
            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
        }
    }
}
