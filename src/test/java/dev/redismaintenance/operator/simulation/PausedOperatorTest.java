package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no slot moves beside an operator that refills empty primaries, until a person has paused it. */
class PausedOperatorTest {
    private static final String POD = "cache-0";

    private SimulatedNamespace namespace;
    private WatchedCluster cache;

    private void create(int replicas) {
        namespace = new SimulatedNamespace(Topology.of(3, replicas, 0));
        cache = namespace.cluster("cache");
        paused(false);
    }

    private void paused(boolean confirmed) {
        namespace.kubernetes.managedBy(
                new ManagingOperator("ValkeyCluster cache", Optional.of("kubectl annotate it"), confirmed));
    }

    private static void assertAsksForPause(String message) {
        assertTrue(
                message.contains("kubectl annotate it") && message.contains(POD + " " + ManagingOperator.PAUSED),
                message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "eviction"})
    void a_pod_without_a_replica_is_held_until_the_pause_is_confirmed(String how) {
        create(0);
        Activities activities = new Activities(namespace);
        namespace.start(how.equals("drain") ? activities.drain("worker-0") : activities.evict(List.of(POD), 5));
        namespace.seconds(400);
        assertAsksForPause(namespace.takeRefusals().get(POD));
        assertEquals(List.of(), cache.servers.changes());

        paused(true);
        namespace.within(120, "the eviction", () -> namespace.wasEvicted(POD));
    }

    @Test
    void a_manual_slot_move_waits_for_the_pause_also_after_a_restart_of_the_operator() {
        create(1);
        namespace.kubernetes.apply("patch", POD, spec -> spec.setDemoteNode(false));
        namespace.seconds(20);
        namespace.operators.kill(0);
        namespace.seconds(20);
        assertEquals("False UndoneByOthers", namespace.world.ready("patch"));
        assertAsksForPause(namespace.world.message("patch"));
        assertEquals(List.of(), cache.servers.changes());

        paused(true);
        namespace.within(120, "the release", () -> namespace.isReleased("patch"));

        paused(false);
        namespace.kubernetes.delete("patch");
        namespace.finish(120);
    }

    @Test
    void a_primary_that_loses_its_replica_during_the_maintenance_waits_for_the_pause_too() {
        create(1);
        namespace.kubernetes.apply("patch", POD, spec -> {});
        namespace.within(20, "the label", () -> namespace.pods.marks().containsKey(POD));
        cache.fail("cache-3");
        namespace.seconds(60);
        namespace.operators.kill(0);
        namespace.seconds(20);
        assertAsksForPause(namespace.world.message("patch"));
        assertFalse(cache.slotsMoved());

        paused(true);
        namespace.within(120, "the release", () -> namespace.isReleased("patch"));
    }

    @Test
    void a_failover_needs_no_pause() {
        create(1);
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.within(60, "the eviction", () -> namespace.wasEvicted(POD));
        assertFalse(cache.slotsMoved());
    }

    @Test
    void slots_move_beside_an_operator_that_is_not_known_to_refill_primaries() {
        create(0);
        namespace.kubernetes.managedBy(new ManagingOperator("CacheCluster cache", Optional.empty()));
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.within(120, "the eviction", () -> namespace.wasEvicted(POD));
        assertTrue(cache.slotsMoved());
    }
}
