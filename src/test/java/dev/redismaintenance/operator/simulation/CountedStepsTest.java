package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes.Fault;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests which steps the reconciliation loop reports to its listener. The metrics count exactly these steps. */
class CountedStepsTest {

    private final List<String> told = new ArrayList<>();
    private final World world = new World(Topology.of(3, 1, 0).onMachine(MachineScene.NODE, "cache-0", "cache-4"))
            .tryingAgain()
            .watchedBy((resource, decision) -> {
                if (decision instanceof Decision.Act act && act.step() instanceof Step.TellPod tell) {
                    told.add(tell.pod());
                }
            });
    private final AtomicInteger changes = new AtomicInteger();

    private void changeTheReason(Function<String, Fault> faults) {
        MaintenanceLoop operator = world.operator(new CallCounter(0), FaultyKubernetes.of(world.kubernetes, faults));
        MachineScene.enter(world, operator);

        world.kubernetes.change("patch", spec -> spec.setReason("another"));
        MachineScene.turns(world, operator, 5);
    }

    @Test
    void a_step_of_a_worker_counts_although_the_next_one_meets_a_conflict() {
        changeTheReason(call ->
                call.equals("changeMaintenance") && changes.incrementAndGet() == 2 ? Fault.CONFLICT : Fault.NONE);

        assertEquals(3, changes.get());
        assertEquals(List.of("cache-0", "cache-4"), told);
    }

    @Test
    void the_steps_of_a_worker_count_although_its_status_meets_a_conflict() {
        AtomicInteger writes = new AtomicInteger();
        changeTheReason(call -> {
            if (call.equals("changeMaintenance")) {
                changes.incrementAndGet();
            }
            return call.equals("writeStatus") && changes.get() == 2 && writes.incrementAndGet() == 1
                    ? Fault.CONFLICT
                    : Fault.NONE;
        });

        assertEquals(2, changes.get());
        assertEquals(List.of("cache-0", "cache-4"), told);
    }
}
