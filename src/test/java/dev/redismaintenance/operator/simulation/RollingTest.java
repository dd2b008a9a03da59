package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.apply;
import static dev.redismaintenance.operator.simulation.world.MachineScene.enter;
import static dev.redismaintenance.operator.simulation.world.MachineScene.leave;
import static dev.redismaintenance.operator.simulation.world.MachineScene.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests maintenances of workers with different layouts of pods, during which pods move to other workers. The operator
 * runs against a simulated cluster.
 */
class RollingTest {
    private static final String[] ALL = {"cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5"};

    /** Returns three shards with one replica each, which all run on one worker. Two other workers are empty. */
    private static World together() {
        World world = new World(Topology.of(3, 1, 0).onMachine(NODE, ALL));
        world.pods.scheduler().add("worker-1");
        world.pods.scheduler().add("worker-2");
        return world;
    }

    private static List<String> on(World world, String machine) {
        return world.pods.all().stream()
                .filter(p -> p.kubernetesNode().filter(machine::equals).isPresent())
                .map(p -> p.name())
                .toList();
    }

    @Test
    void a_whole_cluster_leaves_its_only_machine_replicas_first() {
        World world = together();
        MaintenanceLoop operator = world.operator();
        enter(world, operator);
        assertEquals(
                List.of("cache-3", "cache-4", "cache-5"), world.pods.scheduler().evictions());
        assertEquals(List.of("cache-0", "cache-1", "cache-2"), on(world, NODE));
        assertTrue(on(world, NODE).stream()
                .allMatch(pod -> world.cluster.slots(pod).isEmpty()));
        assertTrue(world.pods.cordoned(NODE));
        leave(world, operator);
        assertEquals(
                List.of(Role.PRIMARY, Role.REPLICA),
                List.of(world.cluster.role("cache-0"), world.cluster.role("cache-3")));
        assertFalse(world.pods.cordoned(NODE));
    }

    @Test
    void a_pod_that_a_drain_has_evicted_before_the_operator_is_not_evicted_once_more() {
        World world = together();
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> {});
        world.until(
                operator,
                "left",
                () -> world.kubernetes.get("patch-cache-3").isPresent()
                        && world.ready("patch-cache-3").equals("False WaitingForRelease"));
        world.pods.scheduler().evictUnneeded("cache-3");
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(
                List.of("cache-3", "cache-4", "cache-5"), world.pods.scheduler().evictions());
    }

    @Test
    void without_replicas_one_primary_moves_and_takes_the_slots_of_the_others() {
        World world = new World(Topology.of(3, 0, 0).onMachine(NODE, "cache-0", "cache-1", "cache-2"));
        world.pods.scheduler().add("worker-1");
        String before = world.cluster.placement();
        MaintenanceLoop operator = world.operator();
        enter(world, operator);
        assertEquals(1, world.pods.scheduler().evictions().size());
        leave(world, operator);
        assertEquals(before, world.cluster.placement());
    }

    @Test
    void with_always_no_pod_is_left_and_all_return_to_the_machine() {
        World world = new World(Topology.of(3, 1, 0)
                .onMachine(NODE, "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
        String before = world.state();
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> spec.setEvictPods(EvictPods.Always));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(List.of(), on(world, NODE));
        turns(world, operator, 20);
        assertEquals("True InMaintenance", world.ready("patch"), world.message("patch"));
        leave(world, operator);
        assertEquals(before, world.state());
        assertEquals(List.of("cache-0", "cache-4"), on(world, NODE));
    }

    @Test
    void a_pod_that_nothing_would_recreate_is_never_evicted() {
        World world = new World(Topology.of(3, 1, 0)
                .onMachine(NODE, "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
        world.pods.disown("cache-0");
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> spec.setEvictPods(EvictPods.Always));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(List.of("cache-0"), on(world, NODE));
        assertTrue(
                world.message("patch").endsWith("not evicted, because no controller would recreate them: cache-0"),
                world.message("patch"));
        world.pods.moveTo("cache-0", "worker-1");
        leave(world, operator);
        assertEquals(List.of("cache-4"), on(world, NODE), "nor to return to the machine");
    }

    @Test
    void a_budget_that_would_never_allow_it_does_not_keep_pods_that_serve_nothing() {
        World world = new World(Topology.of(3, 1, 0)
                .onMachine(NODE, "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
        world.pods.scheduler().atMost(2);
        world.pods.scheduler().budget(1);
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> spec.setEvictPods(EvictPods.Always));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(List.of(), on(world, NODE));
        leave(world, operator);
        assertEquals(List.of("cache-0", "cache-4"), on(world, NODE));
    }

    @Test
    void where_the_pods_can_run_nowhere_else_nothing_is_touched() {
        for (boolean volume : List.of(true, false)) {
            World world = together();
            if (volume) {
                List.of(ALL).forEach(pod -> world.pods.scheduler().bind(pod, NODE));
            } else {
                world.pods.cordon("worker-1");
                world.pods.cordon("worker-2");
            }
            String before = world.state();
            MaintenanceLoop operator = world.operator();
            apply(world, spec -> {});
            world.until(operator, "refused", () -> world.stalled("patch"));
            assertEquals(
                    "False " + (volume ? Reason.VolumeBound : Reason.NoOtherMachine),
                    world.ready("patch"),
                    world.message("patch"));
            assertEquals(before.replace("resources []", "resources [patch]"), world.state());
            assertFalse(world.pods.cordoned(NODE));
        }
    }

    @Test
    void a_pod_that_does_not_start_elsewhere_returns_and_serves_again() {
        World world = together();
        String before = world.cluster.placement();
        world.pods.scheduler().fitsOnly("cache-3", NODE);
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> {});
        world.until(
                operator, "evicted", () -> !world.pods.scheduler().evictions().isEmpty());
        world.until(
                operator,
                "as before",
                () -> world.kubernetes.names().equals(List.of("patch"))
                        && world.ready("patch").equals("False NotReadyElsewhere"));
        assertFalse(world.pods.cordoned(NODE));
        assertEquals(before, world.cluster.placement());
        turns(world, operator, 30);
        assertEquals(List.of("cache-3"), world.pods.scheduler().evictions());
    }

    @Test
    void without_the_right_to_evict_slots_move_instead_and_pods_come_back_where_they_are() {
        World world = new World(Topology.of(3, 1, 0).onMachine(NODE, "cache-3"));
        MaintenanceLoop operator = world.operator(
                new CallCounter(0),
                FaultyKubernetes.of(
                        world.kubernetes,
                        name -> Set.of("elsewhere", "evict").contains(name)
                                ? FaultyKubernetes.Fault.FORBIDDEN
                                : FaultyKubernetes.Fault.NONE));
        enter(world, operator);
        assertTrue(world.cluster.slots("cache-0").isEmpty());
        // The test evicts the pod itself, in place of kubectl drain.
        world.pods.scheduler().evict("cache-0");
        turns(world, operator, 10);
        leave(world, operator);
        assertEquals(Role.PRIMARY, world.cluster.role("cache-0"));
        assertEquals(List.of("cache-0"), world.pods.scheduler().evictions());
    }

    @Test
    void never_means_never() {
        World world = together();
        MaintenanceLoop operator = world.operator();
        apply(world, spec -> spec.setEvictPods(EvictPods.Never));
        world.until(operator, "refused", () -> world.stalled("patch"));
        assertEquals(List.of(), world.pods.scheduler().evictions());
    }
}
