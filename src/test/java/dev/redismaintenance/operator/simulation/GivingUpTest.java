package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a refused maintenance with {@code giveUpWhenRefused} does not begin later, when it would be safe. The
 * cluster is simulated.
 */
class GivingUpTest {
    private static final String GIVEN_UP = "False " + Reason.GivenUp;
    /** cache-0 and cache-4 share a worker. cache-0 is a primary, and cache-4 is the replica of cache-1. */
    private final World world = new World(Topology.of(3, 1, 0).onMachine(MachineScene.NODE, "cache-4"));

    private final String before = world.state();
    private final MaintenanceLoop operator = world.operator();

    /**
     * The script kubectl-rladmin cuts the cause of a refusal out of the status message, by matching the text around the
     * cause. This test fails if the operator's wording and the script's patterns drift apart.
     */
    @Test
    void the_command_line_knows_the_words_around_the_cause() throws IOException {
        refuse("patch", true);
        String message = world.message("patch");
        String script = Files.readString(Path.of("k8s/rladmin/kubectl-rladmin"));
        assertTrue(script.contains("#" + message.substring(0, message.indexOf(": ") + 2) + "}"), message);
        assertTrue(
                script.contains("%"
                        + message.substring(message.indexOf(". To "), message.indexOf("change this"))
                                .replace(", ", ", *")
                        + "}"),
                message);
    }

    @Test
    void what_was_refused_never_begins_by_itself_and_a_change_tries_anew() {
        refuse("patch", true);
        assertTrue(world.stalled("patch"));
        assertTrue(
                world.message("patch").startsWith("given up before anything was changed: there is no pod cache-5"),
                world.message("patch"));
        assertTrue(world.message("patch").contains("(PodNotFound)"), world.message("patch"));
        world.pods.recreate("cache-5");
        int writes = world.kubernetes.writes();
        MachineScene.turns(world, operator, 30);
        MachineScene.turns(world, world.operator(), 30);
        assertEquals(GIVEN_UP, world.ready("patch"));
        assertEquals(writes, world.kubernetes.writes());

        world.kubernetes.apply("patch", "cache-5", spec -> {
            spec.setGiveUpWhenRefused(true);
            spec.setReason("again");
        });
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void what_the_api_server_refuses_at_the_beginning_is_given_up_as_well() {
        world.tryingAgain();
        boolean[] down = {true};
        MaintenanceLoop unlucky = world.operator(
                new CallCounter(0),
                FaultyKubernetes.of(
                        world.kubernetes,
                        name -> down[0] && name.equals("createSnapshot")
                                ? FaultyKubernetes.Fault.REFUSED
                                : FaultyKubernetes.Fault.NONE));
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setGiveUpWhenRefused(true));
        world.until(unlucky, "given up", () -> world.ready("patch").equals(GIVEN_UP));
        assertTrue(world.message("patch").contains("(InternalError)"), world.message("patch"));
        down[0] = false;
        MachineScene.turns(world, unlucky, 30);
        assertEquals(GIVEN_UP, world.ready("patch"));
        assertEquals(before.replace("resources []", "resources [patch]"), world.state());
    }

    @Test
    void an_operator_that_shuts_down_leaves_a_failing_maintenance_to_the_next_one() {
        world.tryingAgain();
        MaintenanceLoop stopping = world.operator(
                new CallCounter(0),
                FaultyKubernetes.of(
                        world.kubernetes,
                        name -> name.equals("createSnapshot")
                                ? FaultyKubernetes.Fault.REFUSED
                                : FaultyKubernetes.Fault.NONE));
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setGiveUpWhenRefused(true));

        stopping.beginShutdown();
        MachineScene.turns(world, stopping, 200);

        world.untilReady(world.operator(), "patch", Reason.InMaintenance);
    }

    @Test
    void a_machine_whose_pod_waits_for_too_long_is_stalled_or_given_up() {
        for (boolean giveUp : List.of(false, true)) {
            World lone = new World(Topology.of(3, 1, 0));
            lone.pods.notReady("cache-3");
            MaintenanceLoop loop = lone.operator();
            MachineScene.apply(lone, spec -> spec.setGiveUpWhenRefused(giveUp));
            lone.until(loop, "waits", () -> lone.ready("patch").equals("False " + Reason.WaitingForReplica));
            assertFalse(lone.stalled("patch"));
            lone.until(loop, "stalled", () -> lone.stalled("patch"));
            assertEquals(giveUp ? GIVEN_UP : "False " + Reason.WaitingForReplica, lone.ready("patch"));
        }
    }

    @Test
    void without_it_a_request_waits_until_nothing_speaks_against_it() {
        refuse("patch", false);
        world.pods.recreate("cache-5");
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void what_has_begun_is_not_given_up() {
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setGiveUpWhenRefused(true));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.kubernetes.apply("patch", "cache-1", spec -> {
            spec.setGiveUpWhenRefused(true);
            spec.setOverrideGates(List.of("QuorumSafe"));
        });
        world.until(operator, "refused", () -> world.ready("patch").equals("False " + Reason.OverridesOff));
        MachineScene.turns(world, operator, 10);
        assertEquals("False " + Reason.OverridesOff, world.ready("patch"));
        delete("patch");
        assertEquals(before, world.state());
    }

    @Test
    void one_that_was_given_up_holds_nobody_up_and_goes_at_once() {
        refuse("given-up", true);
        world.pods.recreate("cache-5");
        world.kubernetes.apply("other", "cache-5", spec -> {});
        world.untilReady(operator, "other", Reason.InMaintenance);
        delete("other");
        delete("given-up");
        assertEquals(List.of(), world.kubernetes.snapshotNames());
        assertTrue(world.pods.marks().isEmpty());
    }

    @Test
    void a_whole_kubernetes_node_is_given_up_before_it_is_cordoned_and_not_after() {
        world.pods.unregister(MachineScene.NODE);
        MachineScene.apply(world, spec -> spec.setGiveUpWhenRefused(true));
        world.until(operator, "given up", () -> world.ready("patch").equals(GIVEN_UP));
        world.pods.registerAnew(MachineScene.NODE);
        MachineScene.turns(world, operator, 30);
        assertEquals(GIVEN_UP, world.ready("patch"));
        assertFalse(world.pods.cordoned(MachineScene.NODE));
        assertEquals(List.of("patch"), world.kubernetes.names());

        MachineScene.apply(world, GivingUpTest::again);
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertFalse(
                world.kubernetes.get("patch-cache-0").orElseThrow().getSpec().isGiveUpWhenRefused());
        MachineScene.leave(world, operator);
        assertEquals(before, world.state());
    }

    private static void again(NodeMaintenanceSpec spec) {
        spec.setGiveUpWhenRefused(true);
        spec.setReason("again");
    }

    /** Starts a maintenance that the operator refuses, because the pod of the maintenance has been deleted. */
    private void refuse(String name, boolean givesUp) {
        world.pods.delete("cache-5");
        world.pass();
        world.kubernetes.apply(name, "cache-5", spec -> spec.setGiveUpWhenRefused(givesUp));
        world.until(
                operator,
                "refused",
                () -> world.ready(name).equals(givesUp ? GIVEN_UP : "False " + Reason.PodNotFound));
    }

    private void delete(String name) {
        world.kubernetes.delete(name);
        world.until(operator, "gone", () -> world.kubernetes.get(name).isEmpty());
    }
}
