package dev.redismaintenance.operator.scenario.matrix;

import static dev.redismaintenance.operator.scenario.matrix.ClusterUnderTraffic.SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * Tests that no key is lost if a primary fails in the middle of migrating a slot: {@code MIGRATE} has moved a key to
 * the target, but the target does not own the slot yet. A failure hits that moment only by chance, so this test starts
 * the slot's migration and moves the key itself.
 */
class ForgottenOpenSlotIT {
    private static final String SUCCESSOR = "cache-4";
    /**
     * The test migrates one key of the slots from FIRST to LAST itself. The operator would move these slots late, to
     * the second of two target primaries, so it has not touched them when the test kills it.
     */
    private static final int FIRST = 10_800;

    private static final int LAST = 10_900;

    private final Cell cell = Cell.parse("key-by-key slots source back-with-data stopped aof 1 3 redis:7.0 1");
    private final String key = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "data:" + i)
            .filter(name -> JedisClusterCRC16.getSlot(name) >= FIRST && JedisClusterCRC16.getSlot(name) <= LAST)
            .findFirst()
            .orElseThrow();

    @Test
    void a_moved_key_that_the_successor_of_the_source_misses_is_back_when_the_move_is_complete(@TempDir Path logs) {
        Servers.installed(cell.setup().image());
        try (Ground ground = new Ground(ClusterUnderTraffic.MACHINES);
                ClusterUnderTraffic trial = new ClusterUnderTraffic(ground, cell.setup(), cell.failure(), logs);
                OperatorProcess operator = new OperatorProcess(ground, trial, UnaryOperator.identity())) {
            Maintenances maintenances = new Maintenances(ground.client, trial.cluster.namespace());
            Outage outage = new Outage(trial, cell.failure(), SOURCE);
            int slots = trial.slots(SOURCE);
            operator.startKillable();
            maintenances.on("patch", SOURCE, spec -> spec.setDemoteNode(false));
            String first = new TransferControl(trial).awaitMigration(slots);
            operator.close();
            migrateKey(trial, first.equals("cache-0") ? "cache-2" : "cache-0");

            outage.begin(true);
            trial.await("the replica takes over", () -> !trial.isReplica(SUCCESSOR));
            outage.end();
            trial.await(
                    "the successor serves",
                    () -> trial.ask(SUCCESSOR, jedis -> jedis.clusterInfo().contains("cluster_state:ok")));
            assertFalse(trial.<Boolean>ask(SUCCESSOR, jedis -> jedis.exists(key)), "the announced cost arises");

            operator.start();
            maintenances.awaitReady("patch", Reason.InMaintenance);
            assertTrue(trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY));
            assertEquals(Set.of(), trial.readKeys());
        }
    }

    private void migrateKey(ClusterUnderTraffic trial, String target) {
        int slot = JedisClusterCRC16.getSlot(key);
        HostAndPort address = trial.cluster.address(target);
        trial.ask(target, jedis -> jedis.clusterSetSlotImporting(slot, trial.nodeId(SOURCE)));
        trial.ask(SOURCE, jedis -> jedis.clusterSetSlotMigrating(slot, trial.nodeId(target)));
        trial.ask(SOURCE, jedis -> {
            assertEquals("OK", jedis.migrate(address.getHost(), address.getPort(), key, 0, 5000));
            return jedis.waitReplicas(1, 1500);
        });
    }
}
