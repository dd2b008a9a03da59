package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a server in maintenance that restarts without the operator's ACL user, and then refuses the login. The operator
 * cannot see the server's role any more, so the status must not report it as {@code Closed}, that is, as out of
 * service.
 */
class RefusingServerTest {
    private static final String REFUSED =
            "refuses the login of user maintenance: wrong password, no such user, or the user is off";

    private final World world = new World(Topology.of(3, 1, 0));
    private final String before = world.state();
    private final MaintenanceLoop operator = world.operator();

    @BeforeEach
    void enter() {
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void one_that_is_back_and_could_not_be_closed_is_told_with_what_to_do_in_maintenance_and_on_the_way_out() {
        world.service("cache-1");
        world.cluster.trouble("cache-1", ServerException.Kind.AuthenticationFailed, REFUSED);
        world.until(operator, "told", this::notClosed);
        assertEquals("True InMaintenance", world.ready("patch"), "the others say that it owns no slot");
        assertTrue(world.kubernetes.events().stream()
                .anyMatch(e -> e.warning() && e.reason().equals(EventReason.NotClosed.name())));
        assertSaysWhatToDo(ConditionList.find(world.kubernetes.get("patch").orElseThrow(), ConditionType.Closed)
                .orElseThrow()
                .getMessage());

        world.kubernetes.delete("patch");
        world.until(
                operator,
                "told on the way out",
                () -> world.ready("patch").equals("False AuthenticationFailed")
                        && world.condition("patch", ConditionType.Restored).isPresent());
        assertSaysWhatToDo(world.message("patch"));
        world.cluster.noTrouble("cache-1");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void once_it_lets_the_operator_in_it_is_closed_and_in_maintenance_again() {
        world.service("cache-1");
        world.cluster.trouble("cache-1", ServerException.Kind.AuthenticationFailed, REFUSED);
        world.until(operator, "told", this::notClosed);
        world.cluster.noTrouble("cache-1");
        world.until(
                operator,
                "closed",
                () -> world.cluster
                        .setting("cache-1", "cluster-allow-replica-migration")
                        .equals("no"));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(Optional.of("True MarkedClosed"), world.condition("patch", ConditionType.Closed));
    }

    @Test
    void one_that_refuses_the_operator_without_a_restart_stays_in_maintenance() {
        world.cluster.trouble("cache-1", ServerException.Kind.AuthenticationFailed, REFUSED);
        for (int i = 0; i < 30; i++) {
            world.turn(operator);
            assertEquals("True InMaintenance", world.ready("patch"));
        }
    }

    @Test
    void a_replica_that_does_not_answer_when_settings_are_put_back_is_told_with_what_it_had() {
        World moved = new World(Topology.of(3, 1, 0));
        MaintenanceLoop mover = moved.operator();
        moved.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        moved.untilReady(mover, "patch", Reason.InMaintenance);
        moved.cluster.trouble("cache-4", ServerException.Kind.AuthenticationFailed, REFUSED);
        moved.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        moved.untilReady(mover, "patch", Reason.Restored);
        assertEquals(Optional.of("True WithDifferences"), moved.condition("patch", ConditionType.Restored));
        assertTrue(
                moved.message("patch").contains("cluster-allow-replica-migration on cache-4 (was yes, now unknown)"),
                moved.message("patch"));
    }

    private boolean notClosed() {
        return world.condition("patch", ConditionType.Closed).equals(Optional.of("False NotClosed"));
    }

    private static void assertSaysWhatToDo(String message) {
        for (String part : List.of(REFUSED, "The other 5 nodes accept this login", "ACL SAVE")) {
            assertTrue(message.contains(part), message);
        }
    }
}
