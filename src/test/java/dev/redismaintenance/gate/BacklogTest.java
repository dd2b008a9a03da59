package dev.redismaintenance.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final long MB = 1 << 20;

    @Test
    void a_nearly_full_primary_has_no_room_for_its_first_replica() {
        String why =
                doesNotFit(0, 95 * MB, 100 * MB, "noeviction", KeyLoss.NONE).orElseThrow();

        assertTrue(why.contains("needs 10.0 MiB more") && why.contains("repl-backlog-size"), why);
        assertTrue(doesNotFit(0, 95 * MB, 100 * MB, "allkeys-lru", KeyLoss.NONE).isPresent());
    }

    @Test
    void a_backlog_fits_below_the_limit_and_without_one() {
        assertEquals(Optional.empty(), doesNotFit(0, 85 * MB, 100 * MB, "noeviction", KeyLoss.NONE));
        assertEquals(Optional.empty(), doesNotFit(0, 95 * MB, 0, "noeviction", KeyLoss.NONE));
    }

    @Test
    void a_primary_with_a_replica_has_its_backlog_already() {
        assertEquals(Optional.empty(), doesNotFit(1, 95 * MB, 100 * MB, "noeviction", KeyLoss.NONE));
    }

    @Test
    void a_cache_that_may_lose_keys_evicts_for_its_backlog() {
        assertEquals(Optional.empty(), doesNotFit(0, 95 * MB, 100 * MB, "allkeys-lru", KeyLoss.DROPPED));
        assertTrue(
                doesNotFit(0, 95 * MB, 100 * MB, "noeviction", KeyLoss.DROPPED).isPresent());
    }

    private static Optional<String> doesNotFit(int replicas, long used, long limit, String policy, KeyLoss allowed) {
        Simulation simulation = new Simulation(Topology.of(3, replicas, 1));
        simulation.cluster().configure("cache-1", Setting.REPL_BACKLOG_SIZE, String.valueOf(10 * MB));
        simulation.cluster().configure("cache-1", Setting.MAXMEMORY_POLICY, policy);
        simulation.cluster().memory("cache-1", used, limit);
        simulation.cluster().tick(3);
        return Backlog.doesNotFit(simulation.view().ofPod("cache-1").orElseThrow(), allowed);
    }
}
