package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No server can be read after a maintenance has begun. The status names the cause, and says nothing about slots or members. */
class UnreadableClusterTest {
    private static final String NAME = "patch";
    private static final String POD = "cache-0";
    private static final String CAUSE = "the cause as the client words it";
    private static final List<String> CONCLUSIONS = List.of(
            "without an owner",
            "no owner",
            "--cluster fix",
            "no longer a member",
            "does not know the node",
            "Repair",
            "repair");

    private final World world = new World(Topology.of(3, 1, 0).onMachine(NODE, POD, "cache-4"));
    private final MaintenanceLoop operator = world.operator();

    enum Moment {
        ENTERING,
        READY,
        SLOTS_MOVED,
        LEAVING,
        LEAVING_WITH_SLOTS_MOVED
    }

    static Stream<Arguments> causes() {
        return Stream.of(Moment.values())
                .flatMap(moment -> Stream.of(Kind.AuthenticationFailed, Kind.TlsMismatch, Kind.Unreachable)
                        .flatMap(kind ->
                                Stream.of(Arguments.of(moment, kind, false), Arguments.of(moment, kind, true))));
    }

    @ParameterizedTest
    @MethodSource("causes")
    void the_cause_is_named_and_the_maintenance_continues_when_it_is_gone(Moment moment, Kind kind, boolean worker) {
        String before = world.state();
        reach(moment, worker);

        world.topology.pods().forEach(pod -> world.cluster.trouble(pod, kind, CAUSE));
        MachineScene.turns(world, operator, 15);

        assertTrue(world.ready(NAME).startsWith("False") && world.message(NAME).contains(CAUSE), world.message(NAME));
        assertNoConclusion();
        world.topology.pods().forEach(world.cluster::noTrouble);
        MachineScene.leave(world, operator);
        assertEquals(before, world.state());
    }

    @Test
    void pods_that_were_uninstalled_are_reported_as_gone() {
        reach(Moment.READY, false);

        uninstall();

        assertEquals("False PodNotFound", world.ready(NAME));
        assertTrue(world.message(NAME).contains("no longer exist in namespace"), world.message(NAME));
        assertNoConclusion();
    }

    @Test
    void a_worker_whose_pods_were_uninstalled_says_so() {
        reach(Moment.READY, true);

        uninstall();

        assertTrue(world.message(NAME).contains("no longer exist in namespace"), world.message(NAME));
        assertNoConclusion();
    }

    @Test
    void the_error_of_the_other_servers_is_named_while_the_pod_is_away() {
        reach(Moment.READY, false);
        world.pods.delete(POD);

        lockOthers();

        assertEquals("False AuthenticationFailed", world.ready(NAME));
        assertTrue(
                world.message(NAME).contains("no server of the cluster can be read: pod cache-1: " + CAUSE),
                world.message(NAME));
    }

    @Test
    void a_pod_that_returns_empty_tells_nothing_about_the_cluster() {
        reach(Moment.READY, false);
        world.serviceOnAnEmptyDisk(POD);

        lockOthers();

        assertTrue(world.message(NAME).contains(CAUSE), world.message(NAME));
        assertNoConclusion();
    }

    private void lockOthers() {
        world.topology.pods().stream()
                .filter(pod -> !pod.equals(POD))
                .forEach(pod -> world.cluster.trouble(pod, Kind.AuthenticationFailed, CAUSE));
        MachineScene.turns(world, operator, 15);
    }

    private void uninstall() {
        world.foreignHands();
        world.topology.pods().forEach(world.pods::delete);
        MachineScene.turns(world, operator, 15);
    }

    private void reach(Moment moment, boolean worker) {
        boolean slots = moment == Moment.SLOTS_MOVED || moment == Moment.LEAVING_WITH_SLOTS_MOVED;
        world.kubernetes.apply(NAME, worker ? null : POD, spec -> {
            spec.setNodeName(worker ? NODE : null);
            spec.setDemoteNode(slots ? Boolean.FALSE : null);
        });
        if (moment == Moment.ENTERING) {
            world.until(operator, "begun", () -> !world.pods.marks().isEmpty());
            return;
        }
        world.untilReady(operator, NAME, Reason.InMaintenance);
        if (moment == Moment.LEAVING || moment == Moment.LEAVING_WITH_SLOTS_MOVED) {
            world.kubernetes.delete(NAME);
        }
    }

    private void assertNoConclusion() {
        String said = world.kubernetes.names().stream()
                .map(name -> world.kubernetes.get(name).orElseThrow().getStatus())
                .map(NodeMaintenanceStatus::getConditions)
                .flatMap(List::stream)
                .map(Condition::getMessage)
                .collect(Collectors.joining("\n"));
        CONCLUSIONS.forEach(words -> assertFalse(said.contains(words), said));
    }
}
