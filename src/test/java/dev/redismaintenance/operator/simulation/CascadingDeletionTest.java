package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.enter;
import static dev.redismaintenance.operator.simulation.world.MachineScene.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes.Fault;
import dev.redismaintenance.operator.simulation.world.Lives;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the maintenance of a drained worker ends in the same way with every propagation policy of its deletion.
 * The tests act as the garbage collector.
 */
class CascadingDeletionTest {
    private static final Seeds SEEDS = Seeds.from(20261226L, 60);

    enum Policy {
        BACKGROUND,
        FOREGROUND,
        ORPHAN
    }

    private static final class Drained {
        final List<Step> steps = new ArrayList<>();
        final World world = new World(Topology.of(3, 1, 0)
                        .onMachine(NODE, "cache-0", "cache-4")
                        .onMachine("worker-1", "cache-1", "cache-5")
                        .onMachine("worker-2", "cache-2", "cache-3"))
                .watchedBy((resource, decision) -> {
                    if (decision instanceof Decision.Act act) {
                        steps.add(act.step());
                    }
                });
        final String before = world.state();
        final MaintenanceLoop operator = world.operator();

        Drained() {
            enter(world, operator);
            world.pods.scheduler().evict("cache-0");
            world.pods.scheduler().evict("cache-4");
            turns(world, operator, 15);
            steps.clear();
        }

        void collect(Policy policy) {
            for (String child : world.kubernetes.names().stream()
                    .filter(name -> !name.equals("patch"))
                    .toList()) {
                if (policy == Policy.FOREGROUND) {
                    world.kubernetes.delete(child);
                } else if (policy == Policy.ORPHAN) {
                    world.kubernetes.orphan(child);
                }
            }
        }

        Drained delete(Policy policy) {
            world.kubernetes.delete("patch");
            collect(policy);
            return this;
        }

        Drained untilGone() {
            world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
            return this;
        }

        void assertAsBefore() {
            assertEquals(before, world.state());
            assertEquals(
                    List.of(NODE, NODE), List.of(world.pods.machineOf("cache-0"), world.pods.machineOf("cache-4")));
            assertFalse(world.pods.cordoned(NODE));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FOREGROUND", "ORPHAN"})
    void the_steps_and_their_order_are_those_of_a_plain_deletion(Policy policy) {
        Drained drained = new Drained().delete(policy).untilGone();
        drained.assertAsBefore();
        assertEquals(new Drained().delete(Policy.BACKGROUND).untilGone().steps, drained.steps);
    }

    @Test
    void a_late_collector_and_operators_that_die_anywhere_change_nothing() {
        SEEDS.forAll(seed -> {
            Random random = new Random(seed);
            Drained drained = new Drained().delete(Policy.BACKGROUND);
            Lives lives = new Lives(drained.world, random, 8, text -> {}, call -> Fault.NONE);
            lives.dying(true);
            int collected = random.nextInt(15);
            for (int i = 0; i < 600 && !drained.world.kubernetes.names().isEmpty(); i++) {
                if (i == collected) {
                    drained.collect(random.nextBoolean() ? Policy.FOREGROUND : Policy.ORPHAN);
                }
                lives.turn();
            }
            drained.assertAsBefore();
        });
    }

    @Test
    void a_pod_that_is_returning_when_its_owner_is_deleted_does_not_enter_again() {
        Drained drained = new Drained();
        World world = drained.world;
        world.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        world.until(
                drained.operator,
                "returning",
                () -> world.kubernetes.names().stream()
                        .anyMatch(name -> !name.equals("patch")
                                && world.condition(name, ConditionType.Restored).isPresent()));
        drained.steps.clear();
        drained.delete(Policy.FOREGROUND).untilGone().assertAsBefore();
        assertTrue(drained.steps.stream().noneMatch(Step.TakeSnapshot.class::isInstance), drained.steps::toString);
    }

    @Test
    void a_changed_spec_reaches_pods_that_wait_for_their_turn_and_keeps_the_turn_of_others() {
        Drained drained = new Drained().delete(Policy.FOREGROUND);
        World world = drained.world;
        world.until(drained.operator, "a turn", () -> drained.steps.stream().anyMatch(Step.EndPod.class::isInstance));
        world.kubernetes.change("patch", spec -> spec.setReason("another reason"));
        drained.untilGone().assertAsBefore();
        assertEquals(
                2, drained.steps.stream().filter(Step.EndPod.class::isInstance).count(), drained.steps::toString);
    }

    @Test
    void a_namespace_that_is_deleted_with_all_its_maintenances_is_released() {
        Drained drained = new Drained();
        drained.world.tryingAgain().kubernetes.endNamespace();
        drained.untilGone();
        assertFalse(drained.world.pods.cordoned(NODE));
    }
}
