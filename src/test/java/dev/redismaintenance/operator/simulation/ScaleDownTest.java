package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of an automatic maintenance whose pod does not return. The loops run in memory. */
class ScaleDownTest {
    private final SingleCluster w = SingleCluster.ofThreeWorkers();
    private final World world = w.world;

    @Test
    void a_pod_that_returns_after_a_scale_down_was_undone_is_protected_again() {
        assertEquals(Optional.empty(), w.insist("cache-5"));
        w.scaledDown.add("cache-5");
        world.pods.delete("cache-5");
        w.seconds(2);
        w.scaledDown.clear();
        world.pods.recreate("cache-5");
        w.untilRestored();
        assertEquals(List.of("cache-0", "cache-1", "cache-2"), List.copyOf(w.primaries()));
        assertTrue(w.evict("cache-5").isPresent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_maintenance_of_a_pod_that_is_scaled_away_ends(boolean drain) {
        if (drain) {
            world.pods.cordon("worker-1");
        }
        assertEquals(Optional.empty(), w.insist("cache-5"));
        w.scaledDown.add("cache-5");
        world.pods.delete("cache-5");
        world.cluster.personForgets("cache-5");
        world.pods.uncordon("worker-1");
        w.untilRestored();
        assertEquals(List.of("cache-0", "cache-1", "cache-2"), List.copyOf(w.primaries()));
    }

    @Test
    void the_maintenance_of_a_missing_pod_waits_while_its_stateful_set_wants_it() {
        assertEquals(Optional.empty(), w.insist("cache-0"));
        world.pods.delete("cache-0");
        w.seconds(600);
        world.pods.recreate("cache-0");
        w.untilRestored();
        assertTrue(w.primaries().contains("cache-0"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_maintenance_of_a_pod_whose_stateful_set_was_deleted_ends(boolean drain) {
        if (drain) {
            world.pods.cordon("worker-0");
        }
        assertEquals(Optional.empty(), w.insist("cache-0"));
        w.deleteStatefulSet(true);
        world.pods.known().forEach(world.pods::delete);
        w.untilRestored();
        assertEquals(List.of(), world.kubernetes.snapshotNames());
    }

    @Test
    void a_stateful_set_that_is_created_again_at_once_gets_its_roles_back() {
        assertEquals(Optional.empty(), w.insist("cache-0"));
        w.deleteStatefulSet(true);
        world.pods.delete("cache-0");
        w.seconds(15);
        w.deleteStatefulSet(false);
        world.pods.recreate("cache-0");
        w.untilRestored();
        assertTrue(w.primaries().contains("cache-0"));
    }
}
