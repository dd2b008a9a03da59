package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.kubernetes.Kubernetes.Event;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a shard whose primary fails while the shard's other node is in maintenance. Each turn of the simulation is one
 * second.
 */
class PromotedNodeTest {
    private static final String WAITING = "False " + Reason.WaitingForFailedNode;

    private final World world = new World(Topology.of(3, 1, 0));
    private MaintenanceLoop operator = world.operator();

    private void enter(String pod) {
        world.kubernetes.apply("patch", pod, spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.foreignHands();
    }

    private void fail(String primary) {
        world.cluster.kill(primary);
        world.until(operator, "waiting", () -> world.ready("patch").equals(WAITING));
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            world.turn(operator);
        }
    }

    private List<Event> warnings() {
        return world.kubernetes.events().stream()
                .filter(e -> e.warning() && e.reason().equals(EventReason.Promoted.name()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-4"})
    void the_node_takes_over_says_why_and_hands_over_again_when_the_failed_one_returns(String pod) {
        String other = pod.equals("cache-1") ? "cache-4" : "cache-1";
        String before = world.state();
        enter(pod);
        fail(other);
        assertEquals(Role.PRIMARY, world.cluster.role(pod));
        assertTrue(
                world.message("patch").contains(pod + " was promoted")
                        && world.message("patch").contains(other + " failed"),
                world.message("patch"));
        assertFalse(world.pods.marks().get(pod).drainable());
        turns(240);
        assertEquals(WAITING, world.ready("patch"));
        assertEquals(1, warnings().size());

        world.cluster.restart(other);
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(Optional.of(other), world.cluster.primaryOf(pod));
        assertTrue(world.kubernetes.events().stream().noneMatch(e -> e.reason().equals(Reason.MovingSlots.name())));
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void after_five_minutes_the_slots_move_although_the_operator_was_restarted_meanwhile() {
        enter("cache-1");
        fail("cache-4");
        SlotRanges slots = world.cluster.slots("cache-1");
        turns(200);
        operator = world.operator();
        turns(90);
        assertEquals(slots, world.cluster.slots("cache-1"));
        turns(60);
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
        assertTrue(world.cluster.slots("cache-1").isEmpty());
    }

    @Test
    void the_slots_move_at_once_where_a_person_asks_for_it() {
        enter("cache-1");
        fail("cache-4");
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        turns(60);
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
    }

    @Test
    void a_promotion_while_no_operator_ran_is_reported_by_the_next_one_also_when_the_failed_node_is_back() {
        enter("cache-1");
        world.cluster.kill("cache-4");
        world.cluster.tick(30);
        assertEquals(Role.PRIMARY, world.cluster.role("cache-1"));
        world.cluster.restart("cache-4");
        world.cluster.tick(30);
        operator = world.operator();
        world.turn(operator);
        assertEquals(Optional.of("False Promoted"), world.condition("patch", ConditionType.ShardsMigrated));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(1, warnings().size());
    }

    @Test
    void a_promotion_is_known_although_the_operator_was_killed_before_it_saw_the_handover() {
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(
                operator,
                "asked",
                () -> world.cluster.calls().stream()
                        .anyMatch(call -> call.what().equals("failover")));
        world.foreignHands();
        world.cluster.tick(10);
        assertEquals(Role.PRIMARY, world.cluster.role("cache-4"));
        world.cluster.kill("cache-4");
        world.cluster.tick(30);
        operator = world.operator();
        turns(100);
        assertEquals(WAITING, world.ready("patch"));
    }

    @Test
    void a_replica_that_was_down_from_the_start_is_not_waited_for() {
        world.cluster.kill("cache-4");
        world.cluster.tick(30);
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        turns(60);
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
        assertEquals(List.of(), warnings());
    }

    @Test
    void the_maintenance_of_the_worker_is_not_ready_either_and_has_the_warning_too() {
        world.kubernetes.apply("worker", null, spec -> spec.setNodeName(world.pods.machineOf("cache-1")));
        world.untilReady(operator, "worker", Reason.InMaintenance);
        world.foreignHands();
        world.cluster.kill("cache-4");
        world.until(operator, "told", () -> world.message("worker").contains("pod cache-1 (1 of 1) was promoted"));
        assertTrue(world.ready("worker").startsWith("False"));
        assertEquals(Optional.of("False Promoted"), world.condition("worker", ConditionType.ShardsMigrated));
        assertEquals(2, warnings().size());
    }

    @Test
    void a_node_that_fails_whenever_it_has_taken_over_is_not_given_the_shard_a_third_time() {
        enter("cache-1");
        fail("cache-4");
        world.cluster.restart("cache-4");
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.cluster.kill("cache-4");
        world.until(operator, "refused", () -> world.ready("patch").equals("False " + Reason.UndoneByOthers));
        assertTrue(
                world.message("patch").contains("unless the other node of its shard keeps failing"),
                world.message("patch"));
    }
}
