package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.HeldStatefulSet;
import dev.redismaintenance.plan.machine.DrainForecast;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;

/**
 * Tests a replica that waits for its primary's background save. A primary begins no full copy while it saves. The
 * replica meanwhile reports only that its link is down, and therefore looks like a broken replica.
 */
class ReplicaBehindSaveIT {
    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void a_drain_waits_for_a_replica_whose_copy_waits_for_a_long_save(String image) throws KubernetesException {
        try (Ground ground = new Ground();
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .name("cache")
                        .image(image)
                        .args("--save", "", "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes")
                        .layout("worker-1", "worker-2", "worker-3", "worker-2", "worker-3", "worker-1")
                        .pods(HeldStatefulSet::member)
                        .create();
                HeldStatefulSet set = new HeldStatefulSet(ground);
                Jedis primary = cluster.jedis("cache-0")) {
            cluster.loadData(500_000);
            primary.configSet("rdb-key-save-delay", "1000000");
            primary.sendCommand(() -> "DEBUG".getBytes(StandardCharsets.UTF_8), "CHANGE-REPL-ID");
            // The replica is disconnected before BGSAVE starts. On Redis 7.0, the child process of a running save would
            // keep the replica's connection open (measured).
            try (Pipeline commands = primary.pipelined()) {
                commands.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "replica");
                commands.sendCommand(Protocol.Command.BGSAVE, new String[0]);
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> primary.info("replication"), info -> info.contains("state=wait_bgsave"));

            DrainForecast forecast = set.forecasts().stream()
                    .filter(one -> one.worker().equals("worker-1"))
                    .findFirst()
                    .orElseThrow();

            assertEquals(DrainForecast.Outcome.WAITS, forecast.outcome(), forecast::message);
        }
    }
}
