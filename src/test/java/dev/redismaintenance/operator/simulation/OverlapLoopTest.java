package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Maintenances that overlap in time, as where machine after machine is patched: whoever ends gets back what is its own, in any order, and nobody else is blamed. */
class OverlapLoopTest {
    private final World world = new World(Topology.of(3, 2, 0));
    private final String before = world.cluster.placement();
    private final MaintenanceLoop operator = world.operator();

    @ParameterizedTest
    @CsvSource({"cache-0, cache-1", "cache-1, cache-0"})
    void two_of_different_shards_both_say_as_recorded(String first, String second) {
        enter("cache-0");
        enter("cache-1");
        off(first);
        off(second);
        assertEquals(before, world.cluster.placement());
    }

    @Test
    void two_of_one_shard_that_end_as_they_began_both_say_as_recorded() {
        enter("cache-0");
        String standsIn = whoHasFirstSlot();
        enter(standsIn);
        off("cache-0");
        off(standsIn);
        assertEquals(before, world.cluster.placement());
    }

    @Test
    void one_that_comes_back_and_goes_again_while_its_stand_in_is_away_is_primary_in_the_end() {
        enter("cache-0");
        String standsIn = whoHasFirstSlot();
        enter(standsIn);
        off("cache-0");
        world.kubernetes.apply("patch-cache-0", "cache-0", spec -> spec.setMode(Mode.On));
        world.untilReady(operator, "patch-cache-0", Reason.InMaintenance);
        off(standsIn);
        off("cache-0");
        assertEquals(before, world.cluster.placement());
    }

    @Test
    void where_the_first_is_opened_without_restoring_the_second_takes_back_what_it_had() {
        enter("cache-0");
        String standsIn = whoHasFirstSlot();
        enter(standsIn);
        world.kubernetes.apply("patch-cache-0", "cache-0", spec -> {
            spec.setMode(Mode.Off);
            spec.setSkipShardsRestore(true);
        });
        world.untilReady(operator, "patch-cache-0", Reason.OpenedWithoutRestore);
        world.kubernetes.apply("patch-" + standsIn, standsIn, spec -> spec.setMode(Mode.Off));
        world.untilReady(operator, "patch-" + standsIn, Reason.Restored);
        assertEquals(standsIn, whoHasFirstSlot());
    }

    /** Its snapshot is left, and nobody will ever restore from it. */
    @Test
    void one_that_was_removed_by_force_does_not_get_the_role_of_whoever_took_over() {
        enter("cache-0");
        String standsIn = whoHasFirstSlot();
        world.kubernetes.released("patch-cache-0");
        world.pods.unmark("cache-0");
        enter(standsIn);
        world.kubernetes.delete("patch-" + standsIn);
        world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(standsIn, whoHasFirstSlot());
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "last", "together"})
    void machines_of_one_shard_may_end_in_any_order(String order) {
        World machines = new World(Topology.of(5, 2, 0).onMachine("worker-0", "cache-6").onMachine("worker-5", "cache-12").onMachine("worker-10", "cache-8"));
        String untouched = machines.state();
        MaintenanceLoop loop = machines.operator();
        enterMachine(machines, loop, "worker-0");
        String other = machines.topology.machines().get(whoHasFirstSlot(machines));
        enterMachine(machines, loop, other);
        List<String> ending = order.equals("last") ? List.of(other, "worker-0") : List.of("worker-0", other);
        for (String machine : ending) {
            machines.kubernetes.delete(machine);
            machines.until(loop, machine + " gone", () -> order.equals("together") || machines.kubernetes.get(machine).isEmpty());
        }
        machines.until(loop, "all gone", () -> machines.kubernetes.names().isEmpty());
        assertEquals(untouched, machines.state());
    }

    private static void enterMachine(World machines, MaintenanceLoop loop, String machine) {
        MachineScene.applyNode(machines, machine, machine, spec -> { });
        machines.untilReady(loop, machine, Reason.InMaintenance);
    }

    private void enter(String pod) {
        world.kubernetes.apply("patch-" + pod, pod, spec -> { });
        world.untilReady(operator, "patch-" + pod, Reason.InMaintenance);
    }

    private void off(String pod) {
        world.kubernetes.apply("patch-" + pod, pod, spec -> spec.setMode(Mode.Off));
        world.untilReady(operator, "patch-" + pod, Reason.Restored);
        assertEquals("True AsRecorded", world.condition("patch-" + pod, ConditionType.Restored).orElseThrow(), () -> world.kubernetes.get("patch-" + pod).orElseThrow()
                .getStatus().getConditions().toString());
    }

    private String whoHasFirstSlot() {
        return whoHasFirstSlot(world);
    }

    private static String whoHasFirstSlot(World world) {
        return world.topology.pods().stream().filter(pod -> world.cluster.slots(pod).contains(0)).findFirst().orElseThrow();
    }
}
