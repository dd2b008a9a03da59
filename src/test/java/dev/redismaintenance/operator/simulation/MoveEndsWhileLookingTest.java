package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** What the servers said of slots that were still on their way, and that the move has ended since, do not go together. */
class MoveEndsWhileLookingTest {
    /** Each is asked how it is, and then what the account may do. */
    private static final int ANSWERS_A_LOOK = 6;

    @Test
    void no_other_step_is_taken_than_where_it_ends_before_the_look() {
        Queue<Runnable> labour = new ArrayDeque<>();
        int[] answers = {0};
        Executor questions = question -> {
            question.run();
            answers[0]++;
            while (answers[0] % ANSWERS_A_LOOK == 0 && !labour.isEmpty()) {
                labour.poll().run();
            }
        };
        assertEquals(steps(Runnable::run, Runnable::run), steps(questions, labour::add));
    }

    /** Its taker was asked before it had the slots, and its giver when it had them no more. */
    @Test
    void slots_that_a_person_moves_meanwhile_are_not_taken_for_nobodys() {
        for (int answers = 1; answers <= ANSWERS_A_LOOK; answers++) {
            World world = new World(Topology.of(3, 0, 0));
            List<Step> steps = new ArrayList<>();
            world.watchedBy((resource, decision) -> {
                if (decision instanceof Decision.Act act) {
                    steps.add(act.step());
                }
            });
            SlotRanges own = world.cluster.slots("cache-1");
            int[] left = {0};
            Executor questions = question -> {
                question.run();
                left[0]--;
                if (left[0] == 0) {
                    world.cluster.personMovesSlots("cache-2", "cache-0", world.cluster.slots("cache-2").common(own));
                }
            };
            MaintenanceLoop operator = world.operator(new CallCounter(0), world.kubernetes, questions, Runnable::run);
            world.kubernetes.apply("patch", "cache-1", spec -> { });
            world.untilReady(operator, "patch", Reason.InMaintenance);
            steps.clear();
            left[0] = answers;
            for (int turns = 0; turns < ANSWERS_A_LOOK; turns++) {
                world.turn(operator);
            }
            assertTrue(left[0] < 0 && world.cluster.slots("cache-2").common(own).isEmpty(), "nobody moved");
            assertEquals(List.of(), steps, "moved after " + answers + " answers");
        }
    }

    private static List<String> steps(Executor questions, Executor labour) {
        World world = new World(Topology.of(3, 0, 0));
        List<String> steps = new ArrayList<>();
        world.watchedBy((resource, decision) -> {
            if (decision instanceof Decision.Act act) {
                steps.add(act.step().kind() + ": " + decision.message());
            }
        });
        MaintenanceLoop operator = world.operator(new CallCounter(0), world.kubernetes, questions, labour);
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
        return steps;
    }
}
