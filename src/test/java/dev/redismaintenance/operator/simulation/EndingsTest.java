package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests maintenances that end while something else is wrong, or that end at the same time. The operator runs against a
 * simulated cluster.
 */
class EndingsTest {
    private static World troubled(Topology topology) {
        World world = new World(topology);
        world.foreignHands();
        return world;
    }

    private static void turns(World w, MaintenanceLoop op, int n) {
        for (int i = 0; i < n; i++) {
            w.turn(op);
        }
    }

    private static void enter(World w, MaintenanceLoop op, String name, String pod, Boolean demote) {
        w.kubernetes.apply(name, pod, spec -> spec.setDemoteNode(demote));
        w.untilReady(op, name, Reason.InMaintenance);
    }

    private static void end(World w, MaintenanceLoop op, String name) {
        w.kubernetes.delete(name);
        w.until(op, name + " gone", () -> w.kubernetes.get(name).isEmpty());
    }

    private static String owner(World w) {
        return w.topology.pods().stream()
                .filter(p -> w.cluster.slots(p).contains(0))
                .findFirst()
                .orElseThrow();
    }

    private static String places(World w) {
        return w.topology.pods().stream()
                .map(p -> w.cluster.primaryOf(p).map(q -> p + ">" + q).orElse(p + "[" + w.cluster.slots(p) + "]"))
                .toList()
                .toString();
    }

    private static String told(World w) {
        return places(w)
                + w.kubernetes.names().stream()
                        .map(n -> "\n" + n + ": " + w.ready(n) + (w.stalled(n) ? " (Stalled) " : " ") + w.message(n))
                        .toList();
    }

    @Test
    void a_returned_node_with_the_only_living_copy_may_take_over_once_its_maintenance_is_deleted() {
        World w = troubled(Topology.of(3, 1, 0));
        MaintenanceLoop op = w.operator();
        enter(w, op, "patch", "cache-0", null);
        w.service("cache-0");
        turns(w, op, 30);
        w.cluster.kill(owner(w));
        turns(w, op, 30);
        w.kubernetes.delete("patch");
        turns(w, op, 200);
        assertTrue(w.cluster.up(owner(w)), () -> "200 s after the deletion: " + told(w));
    }

    @Test
    void three_that_are_deleted_together_end_also_where_two_are_of_one_pod() {
        World w = new World(Topology.of(3, 2, 0));
        String before = w.cluster.placement();
        MaintenanceLoop op = w.operator();
        enter(w, op, "a-old", "cache-3", null);
        enter(w, op, "b-between", "cache-0", null);
        enter(w, op, "c-young", "cache-3", null);
        List.of("a-old", "b-between", "c-young").forEach(w.kubernetes::delete);
        turns(w, op, 600);
        assertEquals(List.of(), w.kubernetes.names(), () -> "600 s after the deletion: " + told(w));
        assertEquals(before, w.cluster.placement());
    }

    @Test
    void a_replica_whose_shard_was_rebalanced_meanwhile_serves_again_as_a_copy() {
        World w = troubled(Topology.of(3, 1, 0));
        MaintenanceLoop op = w.operator();
        enter(w, op, "patch", "cache-3", null);
        w.service("cache-3");
        turns(w, op, 20);
        w.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(5000, 5100));
        turns(w, op, 40);
        w.kubernetes.delete("patch");
        turns(w, op, 100);
        String refused = told(w);
        w.cluster.kill("cache-0");
        turns(w, op, 60);
        assertTrue(
                w.cluster.up(owner(w)),
                () -> "100 s after the deletion: " + refused + "\n60 s after the death of the primary: " + told(w));
    }

    @Test
    void a_pod_that_cannot_be_evicted_for_its_way_home_returns_to_service_where_it_is() {
        World w = troubled(Topology.of(3, 2, 0).onMachine("worker-0", "cache-0", "cache-4"));
        w.topology.pods().forEach(p -> w.cluster.configure(p, Setting.MIN_REPLICAS_TO_WRITE, "1"));
        w.topology.pods().forEach(p -> w.cluster.configure(p, Setting.ALLOW_REPLICA_MIGRATION, "no"));
        w.pods.scheduler().add("worker-new");
        MaintenanceLoop op = w.operator();
        MachineScene.enter(w, op);
        w.pods.scheduler().evict("cache-0");
        turns(w, op, 30);
        w.cluster.kill(owner(w).equals("cache-3") ? "cache-6" : "cache-3");
        turns(w, op, 20);
        w.kubernetes.delete("patch");
        turns(w, op, 300);
        assertEquals(List.of(), w.kubernetes.names(), () -> "300 s after the deletion: " + told(w));
    }

    @Test
    void a_lent_spare_goes_home_also_when_the_slots_of_its_own_shard_are_away() {
        World w = new World(Topology.of(List.of(2, 1, 1), 0));
        MaintenanceLoop op = w.operator();
        String before = places(w);
        enter(w, op, "first", "cache-1", null);
        enter(w, op, "second", "cache-0", false);
        end(w, op, "first");
        end(w, op, "second");
        assertEquals(before, places(w));
    }

    @Test
    void one_that_is_stalled_at_its_end_does_not_undo_what_another_one_of_its_shard_does() {
        World w = troubled(Topology.of(3, 2, 0));
        MaintenanceLoop op = w.operator();
        enter(w, op, "a", "cache-0", null);
        enter(w, op, "b", "cache-3", null);
        w.service("cache-3");
        turns(w, op, 20);
        w.cluster.cutLink("cache-6", true);
        w.kubernetes.delete("a");
        turns(w, op, 100);
        w.kubernetes.delete("b");
        turns(w, op, 400);
        assertEquals(
                Optional.of("cache-0"),
                w.cluster.primaryOf("cache-3"),
                () -> "400 s after the second deletion: " + told(w));
    }
}
