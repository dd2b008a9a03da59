package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.kubernetes.Kubernetes.Event;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.tier.Variants;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people do with maintenances, against the loop in memory; the servers' invariants are asserted after every turn. */
class LoopTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final String before = world.state();
    private final MaintenanceLoop operator = world.operator();

    @Test
    void while_nothing_happens_nothing_is_written() {
        enter("patch", "cache-1");
        int writes = world.kubernetes.writes();
        int changes = world.cluster.changes().size();
        turns(30);
        assertEquals(writes, world.kubernetes.writes());
        assertEquals(changes, world.cluster.changes().size());
    }

    @Test
    void slots_that_somebody_left_half_way_and_whose_taker_has_no_room_need_a_person() {
        World bare = new World(Topology.of(3, 0, 0));
        bare.cluster.openSlot("cache-0", "[7->-" + bare.cluster.id("cache-2") + "]");
        bare.cluster.memory("cache-2", 100 << 20, 100 << 20);
        bare.kubernetes.apply("patch", "cache-1", spec -> { });
        bare.until(bare.operator(), "told", () -> bare.stalled("patch") && bare.message("patch").contains("maxmemory"));
        assertEquals("False WaitingForTurn", bare.ready("patch"));
    }

    @Test
    void keys_that_will_hold_servers_up_are_told_before_the_first_slot_moves() {
        World bare = new World(Topology.of(3, 0, 0), Flavour.REDIS_7, Timing.PROMPT);
        bare.cluster.bigKey("cache-1", 6000, 300);
        bare.kubernetes.apply("patch", "cache-1", spec -> { });
        bare.until(bare.operator(), "told", () -> bare.kubernetes.events().stream().anyMatch(e -> e.reason().equals(EventReason.BigKeys.name())));
        assertEquals(1, bare.kubernetes.get("patch").orElseThrow().getStatus().getMove().getBigKeys().size());
        assertTrue(bare.cluster.slots("cache-1").contains(5461) && bare.cluster.slots("cache-1").contains(10921), "none has moved");
    }

    @Test
    void the_words_that_need_no_quotes_do_the_same() {
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Enter));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        int changes = world.cluster.changes().size();
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.On));
        turns(10);
        assertEquals(changes, world.cluster.changes().size());
        assertEquals("True InMaintenance", world.ready("patch"));
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Leave));
        world.untilReady(operator, "patch", Reason.Restored);
        leave("patch");
        assertEquals(before, world.state());
    }

    @Test
    void applying_twice_is_applying_once() {
        enter("patch", "cache-1");
        int writes = world.kubernetes.writes();
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        turns(5);
        assertEquals(writes, world.kubernetes.writes());
        leave("patch");
        assertEquals(before, world.state());
    }

    @Test
    void two_resources_on_one_pod_add_up() {
        enter("first", "cache-1");
        enter("second", "cache-1");
        assertEquals(1, world.kubernetes.snapshotNames().size());
        leave("first");
        turns(10);
        assertEquals("True InMaintenance", world.ready("second"));
        assertEquals(Role.REPLICA, world.cluster.role("cache-1"));
        leave("second");
        assertEquals(before, world.state());
    }

    @Test
    void switching_one_of_two_resources_off_keeps_the_node_in_maintenance_until_the_other_leaves() {
        enter("first", "cache-1");
        enter("second", "cache-1");
        world.kubernetes.apply("first", "cache-1", spec -> spec.setMode(Mode.Off));
        world.until(operator, "held", () -> world.ready("first").equals("False " + Reason.HeldByOthers));
        leave("second");
        world.untilReady(operator, "first", Reason.Restored);
        world.kubernetes.delete("first");
        world.until(operator, "gone", () -> world.kubernetes.get("first").isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void of_two_on_one_pod_of_which_one_is_forced_open_the_other_does_not_say_that_it_has_restored() {
        enter("first", "cache-1");
        enter("second", "cache-1");
        world.kubernetes.apply("first", "cache-1", spec -> spec.setMode(Mode.Off));
        world.cluster.kill("cache-1");
        world.kubernetes.apply("second", "cache-1", LoopTest::forced);
        world.untilReady(operator, "second", Reason.OpenedWithoutRestore);
        world.untilReady(operator, "first", Reason.EndedElsewhere);
        turns(10);
        assertEquals("True EndedElsewhere", world.ready("first"));
        assertEquals(Optional.of("Unknown EndedElsewhere"), world.condition("first", ConditionType.Restored));
    }

    @Test
    void of_two_on_one_pod_that_leave_together_both_say_that_it_is_restored_although_one_is_asked_seldom() throws KubernetesException {
        enter("first", "cache-1");
        enter("second", "cache-1");
        world.kubernetes.apply("second", "cache-1", spec -> spec.setMode(Mode.Off));
        world.until(operator, "held", () -> world.ready("second").equals("False HeldByOthers"));
        world.kubernetes.apply("first", "cache-1", spec -> spec.setMode(Mode.Off));
        for (int i = 0; i < 30; i++) {
            world.reconcile(operator, "first");
            world.pass();
        }
        assertEquals(1, world.kubernetes.snapshotNames().size(), "the second one needs the snapshot to confirm the restore");
        world.untilReady(operator, "first", Reason.Restored);
        world.untilReady(operator, "second", Reason.Restored);
    }

    @Test
    void one_that_was_held_by_another_which_is_deleted_by_force_does_not_say_that_it_has_restored() {
        enter("first", "cache-1");
        enter("second", "cache-1");
        world.kubernetes.apply("first", "cache-1", spec -> spec.setMode(Mode.Off));
        world.until(operator, "held", () -> world.ready("first").equals("False HeldByOthers"));
        world.cluster.kill("cache-1");
        world.kubernetes.apply("second", "cache-1", spec -> spec.setSkipShardsRestore(true));
        world.kubernetes.delete("second");
        world.untilReady(operator, "first", Reason.EndedElsewhere);
    }

    /** @param turns that the second has before the first, which is to be asked again after seconds */
    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "5, true", "0, false", "1, false"})
    void when_one_takes_over_from_another_whose_pod_was_made_anew_on_its_way_back_the_shard_still_comes_home(int turns, boolean admitted) throws KubernetesException {
        enter("first", "cache-1");
        world.kubernetes.delete("first");
        world.until(operator, "opening", () -> world.pods.marks().get("cache-1").open());
        world.service("cache-1");
        world.kubernetes.apply("second", "cache-1", spec -> {
            spec.setOverwriteSnapshot(true);
            spec.setOverrideGates(admitted ? List.of() : List.of("QuorumSafe"));
        });
        for (int i = 0; i < turns; i++) {
            world.reconcile(operator, "second");
            world.pass();
        }
        world.until(operator, "settled", () -> world.kubernetes.get("first").isEmpty() && world.ready("second").equals(admitted ? "True InMaintenance" : "False OverridesOff"));
        leave("second");
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void deleted_after_any_number_of_turns_it_ends_as_it_began(int turns) {
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        turns(turns);
        leave("patch");
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void off_on_off_in_quick_succession_ends_as_it_began(int turns) {
        enter("patch", "cache-1");
        String snapshot = world.kubernetes.snapshotNames().get(0);
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        turns(turns);
        boolean unfinished = !world.kubernetes.snapshotNames().isEmpty();
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setOverwriteSnapshot(true));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        if (unfinished) {
            assertEquals(List.of(snapshot), world.kubernetes.snapshotNames(), "the original state is never overwritten");
        }
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        world.untilReady(operator, "patch", Reason.Restored);
        leave("patch");
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-0 cache-1", "cache-1 cache-0"})
    void two_maintenances_of_different_shards_work_side_by_side(String order) {
        String[] pods = order.split(" ");
        world.kubernetes.apply("a", pods[0], spec -> { });
        world.kubernetes.apply("b", pods[1], spec -> { });
        world.until(operator, "both at work", () -> inWork("a") && inWork("b"));
        world.untilReady(operator, "a", Reason.InMaintenance);
        world.untilReady(operator, "b", Reason.InMaintenance);
        leave("b");
        leave("a");
        assertEquals(before, world.state());
    }

    @Test
    void two_primaries_whose_machines_hold_the_others_replicas_are_never_out_together() {
        // each machine holds a primary and the replica of the next shard
        World ring = new World(Topology.of(3, 1, 0).onMachine("m0", "cache-0", "cache-5").onMachine("m1", "cache-1", "cache-3").onMachine("m2", "cache-2", "cache-4"));
        MaintenanceLoop loop = ring.operator();
        ring.kubernetes.apply("a", "cache-0", spec -> { });
        ring.kubernetes.apply("b", "cache-1", spec -> { });
        ring.until(loop, "one in, one refused", () -> ring.ready("a").equals("True InMaintenance") && ring.stalled("b"));
        assertEquals(Role.PRIMARY, ring.cluster.role("cache-1"));
        assertTrue(ring.message("b").startsWith("the shard of cache-3 (slots 0-5460) would have no in-sync copy"),
                ring.message("b"));
        ring.kubernetes.delete("a");
        ring.untilReady(loop, "b", Reason.InMaintenance);
    }

    @Test
    void of_two_maintenances_in_one_shard_the_second_does_not_take_the_firsts_settings_for_the_servers_own() {
        World wide = new World(Topology.of(3, 2, 0));
        String untouched = wide.state();
        MaintenanceLoop loop = wide.operator();
        wide.kubernetes.apply("a", "cache-3", spec -> { });
        wide.untilReady(loop, "a", Reason.InMaintenance);
        wide.kubernetes.apply("b", "cache-6", spec -> { });
        wide.untilReady(loop, "b", Reason.InMaintenance);
        for (String name : List.of("a", "b")) {
            wide.kubernetes.delete(name);
            wide.until(loop, name + " gone", () -> wide.kubernetes.get(name).isEmpty());
        }
        assertEquals(untouched, wide.state());
    }

    @Test
    void every_transition_is_one_event_and_a_turn_without_one_has_none() {
        enter("patch", "cache-1");
        List<String> reasons = world.kubernetes.events().stream().map(Event::reason).toList();
        assertEquals(List.of("TakingSnapshot", "Closing", "Taken", "MarkedClosed", "HandingOver", "WaitingForHandover"), reasons.subList(0, 6));
        assertTrue(reasons.contains("InMaintenance"));
        assertEquals(List.of(), reasons.stream().filter(r -> Collections.frequency(reasons, r) > 1).distinct().toList());
    }

    @Test
    void a_refused_request_tells_why_and_changes_nothing() {
        World lonely = new World(Topology.of(3, 0, 0));
        String untouched = lonely.state();
        MaintenanceLoop loop = lonely.operator();
        lonely.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(true));
        lonely.until(loop, "refused", () -> lonely.ready("patch").equals("False " + Reason.NoEligibleReplica));
        assertTrue(lonely.stalled("patch"));
        assertFalse(lonely.condition("patch", ConditionType.Reconciling).isPresent());
        assertEquals(List.of(), lonely.cluster.changes());
        lonely.kubernetes.delete("patch");
        lonely.until(loop, "gone", () -> lonely.kubernetes.get("patch").isEmpty());
        assertEquals(untouched, lonely.state());
    }

    /** @param whole the Kubernetes Node on which the pod is, in place of the pod */
    @ParameterizedTest
    @Variants({"false", "true"})
    void a_refusal_for_lack_of_room_stands_while_the_slots_are_counted_again(boolean whole) {
        World full = new World(Topology.of(3, 0, 0));
        MaintenanceLoop loop = full.operator();
        full.cluster.memory("cache-0", 90 << 20, 100 << 20);
        full.cluster.memory("cache-2", 90 << 20, 100 << 20);
        full.kubernetes.apply("patch", whole ? null : "cache-1", spec -> spec.setNodeName(whole ? full.topology.machines().get("cache-1") : null));
        full.until(loop, "refused", () -> full.stalled("patch"));
        for (int i = 0; i < 400; i++) {
            full.turn(loop);
            assertEquals("False " + Reason.InsufficientCapacity, full.ready("patch"));
        }
        full.cluster.memory("cache-2", 10 << 20, 100 << 20);
        full.untilReady(loop, "patch", Reason.InMaintenance);
    }

    @Test
    void a_copy_takes_as_long_as_there_is_data_and_only_one_that_stands_still_needs_a_person() {
        World big = new World(Topology.of(3, 1, 1), Flavour.VALKEY_9, new Timing(0, 1, 200, 4, 10));
        MaintenanceLoop loop = big.operator();
        big.kubernetes.apply("patch", "cache-3", spec -> { });
        big.until(loop, "copying", () -> big.ready("patch").equals("False " + Reason.WaitingForReplica));
        for (int i = 0; i < 100; i++) {
            big.turn(loop);
            assertEquals("False " + Reason.WaitingForReplica, big.ready("patch"));
            assertFalse(big.stalled("patch"), "after " + i + " s");
        }
        big.cluster.cutLink("cache-6", true);
        for (int i = 0; i < 55; i++) {
            big.turn(loop);
            assertFalse(big.stalled("patch"), "after " + i + " s");
        }
        big.until(loop, "stalled", () -> big.stalled("patch"));
        // another process has seen nothing of it advance
        MaintenanceLoop other = big.operator();
        big.turn(other);
        assertTrue(big.stalled("patch"));
        big.cluster.cutLink("cache-6", false);
        big.until(other, "going on", () -> !big.stalled("patch"));
        big.until(other, "in maintenance, and never stalled", () -> {
            assertFalse(big.stalled("patch"));
            return big.ready("patch").equals("True " + Reason.InMaintenance);
        });
    }

    /** As Redis does at the end of a copy; it answers nothing meanwhile. */
    @Test
    void a_replica_that_reads_its_data_is_waited_for_as_long_as_that_takes_and_one_that_is_merely_silent_is_not() {
        world.cluster.trouble("cache-4", Kind.Loading, "is reading its data");
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        for (int i = 0; i < 100; i++) {
            world.turn(operator);
            assertEquals("False " + Reason.WaitingForReplica, world.ready("patch"));
            assertFalse(world.stalled("patch"), "after " + i + " s");
        }
        world.cluster.trouble("cache-4", Kind.Unreachable, "timed out");
        world.until(operator, "stalled", () -> world.stalled("patch"));
        assertEquals("False " + Reason.WaitingForReplica, world.ready("patch"));
    }

    @Test
    void ready_goes_false_when_the_other_copy_dies_and_true_again_when_it_is_back() {
        enter("patch", "cache-1");
        world.cluster.kill("cache-4");
        world.until(operator, "unsafe", () -> world.ready("patch").startsWith("False"));
        assertTrue(world.stalled("patch"));
        world.cluster.restart("cache-4");
        world.untilReady(operator, "patch", Reason.InMaintenance);
        leave("patch");
    }

    @Test
    void an_option_set_after_the_node_was_closed_does_not_stand_in_the_way_of_leaving() {
        enter("patch", "cache-1");
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setOverrideGates(List.of("QuorumSafe")));
        world.until(operator, "refused", () -> world.ready("patch").equals("False " + Reason.OverridesOff));
        leave("patch");
        assertEquals(before, world.state());
    }

    private void enter(String name, String pod) {
        world.kubernetes.apply(name, pod, spec -> { });
        world.untilReady(operator, name, Reason.InMaintenance);
    }

    private void leave(String name) {
        world.kubernetes.delete(name);
        world.until(operator, name + " gone", () -> world.kubernetes.get(name).isEmpty());
    }

    private static void forced(NodeMaintenanceSpec spec) {
        spec.setMode(Mode.Off);
        spec.setSkipShardsRestore(true);
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            world.turn(operator);
        }
    }

    private boolean inWork(String name) {
        return world.condition(name, ConditionType.Closed).filter(c -> c.startsWith("True")).isPresent() && !world.ready(name).startsWith("True");
    }

    @Test
    void one_that_is_deleted_when_replicas_were_pinned_and_no_slot_was_told_to_go_leaves_no_pin() {
        String before = world.state();
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        world.until(operator, "pinned", () -> world.cluster.setting("cache-4", Setting.ALLOW_REPLICA_MIGRATION).equals("no"));
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }
}
