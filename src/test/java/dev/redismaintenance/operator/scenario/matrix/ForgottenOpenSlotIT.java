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
 * Tests a failure of the source after {@code MIGRATE} has moved a key, but before the key's slot is closed. A cell of
 * the failure matrix hits that moment only by chance, so this test opens the slot and moves the key itself.
 */
class ForgottenOpenSlotIT {
    private static final String SUCCESSOR = "cache-4";
    /**
     * The slots from FIRST to LAST go to the second target, so the operator has not begun to move them when it is
     * killed.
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
