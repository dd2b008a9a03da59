package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.StepRunner;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** All pods restart together at new addresses: what does the operator do by itself, and what only when it is told to? */
class RestartedTogetherTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final String before = world.state();

    private long meetings() {
        return world.cluster.calls().stream().filter(c -> c.what().equals("meet")).count();
    }

    private MaintenanceLoop enter() {
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.pods.cutPower();
        return operator;
    }

    @Test
    void without_the_setting_it_says_what_to_do_and_touches_no_server() {
        MaintenanceLoop operator = enter();
        world.until(operator, "said", () -> world.ready("patch").equals("False " + Reason.Scattered));
        assertTrue(world.stalled("patch"));
        assertTrue(world.message("patch").contains("CLUSTER MEET ") && world.message("patch").contains("operator.healRestartedClusters=true"), world.message("patch"));
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        for (int i = 0; i < 20; i++) {
            world.turn(operator);
        }
        assertEquals("False " + Reason.Scattered, world.ready("patch"));
        assertEquals(0, meetings());
    }

    @Test
    void with_the_setting_they_are_introduced_to_each_other_and_everything_comes_back() {
        world.healing();
        MaintenanceLoop operator = enter();
        world.until(operator, "noticed", () -> world.ready("patch").equals("False " + Reason.Reuniting));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void before_any_maintenance_a_person_is_told_all_that_is_to_be_done() {
        world.pods.cutPower();
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        world.until(operator, "said", () -> world.message("patch").contains("connect them by hand"));
        assertEquals("False " + Reason.Scattered, world.ready("patch"));
        String message = world.message("patch");
        String byHand = message.substring(message.indexOf("connect them by hand"));
        assertEquals(5, byHand.split("CLUSTER MEET ", -1).length - 1, message);
        assertTrue(byHand.contains("then, when CLUSTER NODES no longer shows a failed primary"), message);
        assertEquals(0, meetings());
    }

    @Test
    void with_the_setting_a_maintenance_begins_by_bringing_them_together() {
        world.healing();
        world.pods.cutPower();
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void so_does_that_of_a_whole_machine() {
        world.healing();
        world.pods.cutPower();
        MaintenanceLoop operator = world.operator();
        MachineScene.apply(world, spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void who_has_taken_the_address_of_another_between_look_and_step_is_not_met() {
        NodeId meant = world.cluster.id("cache-5");
        world.cluster.loseDisk("cache-5");
        String ip = world.cluster.ip("cache-5");
        StepRunner runner = new StepRunner(world.kubernetes, world.cluster, world.operator().memory());
        Situation situation = Situation.NOTHING_SEEN;
        MaintenanceRequest asked = MaintenanceRequest.drainOf(InMemoryKubernetes.NAMESPACE, "worker-1", false, Instant.EPOCH)
                .forPod("cache-1");
        Observation seen = new Observation(asked, situation, Map.of(), Map.of(meant, new Endpoint(ip, 6379, ConnectionSettings.PLAIN),
                world.cluster.id("cache-0"), new Endpoint(world.cluster.ip("cache-0"), 6379, ConnectionSettings.PLAIN)), List.of(),
                List.of(),
                        List.of(), List.of(), Optional.empty(),
                Optional.empty(), Copies.NONE,
                Optional.empty(), world.operator().memory().of(InMemoryKubernetes.NAMESPACE).clusters().unknown());
        ServerException refused = assertThrows(ServerException.class, () -> runner.run(new Step.Meet(world.cluster.id("cache-0"), meant,
                ip, 6379, 16379),
                seen, Instant.parse("2026-01-01T00:00:00Z")));
        assertTrue(refused.getMessage().contains("is no longer node " + meant.brief()), refused.getMessage());
        assertEquals(0, meetings());
    }
}
