package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Owner;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The operator repairs what a restart has caused, and leaves alone what the cluster's owner does to a running server. */
class OwnersChangesTest {
    private static final Topology THREE_WORKERS = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);

    private final List<String> endings = new ArrayList<>();
    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private Owner owner;

    enum Volume {
        NETWORK,
        EMPTY_DIR,
        HOST_PATH
    }

    private void begin(Topology topology, Flavour flavour, Volume volume) {
        namespace = new SimulatedNamespace(List.of(topology), flavour, Timing.PROMPT);
        cache = namespace.cluster("cache");
        owner = new Owner(cache);
        if (volume != Volume.NETWORK) {
            namespace
                    .pods
                    .known()
                    .forEach(volume == Volume.EMPTY_DIR ? namespace.pods::withoutVolume : namespace.pods::onHostPath);
        }
        namespace.watchedBy((resource, decision) -> {
            if (decision.reason() == Reason.CleaningUp) {
                endings.add(decision.message());
            }
        });
    }

    private void drain(String worker) {
        namespace.start(new Activities(namespace).drain(worker));
        namespace.finishActivities(60);
        namespace.seconds(20);
    }

    /** worker-0 has the primary cache-0 and the replica cache-5. */
    private void drained(Volume volume) {
        begin(THREE_WORKERS, Flavour.VALKEY_9, volume);
        drain("worker-0");
        assertTrue(cache.servers.inSync("cache-0") && cache.servers.inSync("cache-5"), namespace::toString);
    }

    private void uncordon(String... workers) {
        List.of(workers).forEach(namespace.pods::uncordon);
        namespace.within(100, "the end", () -> namespace.kubernetes.names().isEmpty());
        assertEquals(Map.of(), namespace.pods.marks());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
    }

    private int evictions(String pod) {
        return Collections.frequency(namespace.pods.scheduler().evictions(), pod);
    }

    private void assertListed(String difference) {
        assertTrue(endings.stream().anyMatch(message -> message.contains(difference)), endings::toString);
    }

    private void enter(String pod) {
        namespace.kubernetes.apply("patch", pod, spec -> spec.setEvictHaReplica(true));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        namespace.seconds(3);
    }

    /** Ends a person's maintenance, and returns the message of its condition Restored. */
    private String leave() {
        namespace.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        namespace.within(
                60,
                "the end",
                () -> namespace
                        .condition("patch", ConditionType.Ready)
                        .map(Condition::getReason)
                        .equals(Optional.of(Reason.Restored.name())));
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
        return namespace
                .condition("patch", ConditionType.Restored)
                .orElseThrow()
                .getMessage();
    }

    @ParameterizedTest
    @CsvSource({"NETWORK,cache-5", "NETWORK,cache-0", "EMPTY_DIR,cache-5", "HOST_PATH,cache-0"})
    void a_pod_that_has_left_stays_out_after_del_node(Volume volume, String pod) {
        drained(volume);

        owner.delNode(pod);
        namespace.seconds(90);
        assertTrue(namespace.isReleased("worker-0"), namespace::toString);
        namespace.operators.kill(0);
        uncordon("worker-0");

        assertFalse(cache.servers.isMember(pod));
        assertEquals(1, evictions(pod));
        assertListed(pod + " is no longer a member");
    }

    @ParameterizedTest
    @EnumSource(Volume.class)
    void also_after_a_hard_reset(Volume volume) {
        drained(volume);

        cache.servers.personResetsHard("cache-5");
        namespace.seconds(30);
        uncordon("worker-0");

        assertFalse(cache.servers.isMember("cache-5"));
        assertListed("cache-5 is no longer a member");
    }

    @Test
    void also_if_the_pod_restarts_empty_afterwards() {
        drained(Volume.EMPTY_DIR);
        owner.delNode("cache-5");
        namespace.seconds(5);

        namespace.delete("cache-5");
        namespace.seconds(30);
        uncordon("worker-0");

        assertFalse(cache.servers.isMember("cache-5"));
    }

    @Test
    void also_if_the_others_have_only_forgotten_it() {
        drained(Volume.NETWORK);
        int changes = cache.servers.changeCount();

        cache.servers.personForgets("cache-5");
        namespace.seconds(90);

        assertEquals(changes, cache.servers.changeCount());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-3", "cache-2"})
    void a_removed_pod_holds_up_no_other_drain(String primary) {
        drained(Volume.NETWORK);
        owner.delNode("cache-5");
        String worker = namespace.pods.machineOf(primary);
        namespace.addWorker("worker-3");

        drain(worker);
        uncordon("worker-0", worker);

        assertFalse(cache.servers.isMember("cache-5"));
    }

    @ParameterizedTest
    @CsvSource({"NETWORK,cache-5", "NETWORK,cache-0", "EMPTY_DIR,cache-5"})
    void a_pod_that_has_left_keeps_the_shard_that_it_was_given(Volume volume, String pod) {
        drained(volume);

        owner.replicate(pod, "cache-1");
        cache.servers.personSets(pod, "cluster-allow-replica-migration", "no");
        cache.servers.personSets("cache-4", "cluster-allow-replica-migration", "no");
        namespace.seconds(10);
        uncordon("worker-0");

        // The shard of cache-1 may have failed over, to keep the primaries on different workers.
        String primary = cache.ownsSlots("cache-1") ? "cache-1" : "cache-4";
        assertEquals(Optional.of(primary), cache.servers.primaryOf(pod));
        assertListed("and is replica of " + primary);
    }

    @Test
    void a_replica_that_has_left_stays_the_primary_after_a_failover() {
        drained(Volume.NETWORK);

        assertTrue(cache.servers.personFailsOver("cache-5"));
        namespace.seconds(20);
        uncordon("worker-0");

        assertEquals(1, evictions("cache-5"));
        assertEquals(
                List.of(),
                cache.handovers().stream()
                        .filter(handover -> handover.from().equals("cache-5"))
                        .toList());
        assertListed("cache-5 was replica of cache-2 and is primary");
    }

    @Test
    void a_pod_that_was_removed_and_added_again_keeps_the_slots_of_a_rebalance() {
        drained(Volume.NETWORK);
        owner.delNode("cache-5");
        namespace.start(owner.addNode("cache-5"));
        namespace.seconds(20);

        assertEquals(List.of("cache-5"), owner.rebalance());
        SlotRanges slots = cache.servers.slots("cache-5");
        uncordon("worker-0");

        assertEquals(slots, cache.servers.slots("cache-5"));
        assertListed("cache-5 was replica of cache-2 and is primary");
    }

    @Test
    void a_pod_that_restarts_empty_during_a_rebalance_replicates_its_shard() {
        begin(THREE_WORKERS, Flavour.VALKEY_9, Volume.EMPTY_DIR);
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(60);

        cache.servers.personReshards("cache-2", "cache-1", SlotRanges.of(16_000, 16_383));

        namespace.within(
                30,
                "its copy",
                () -> cache.servers.primaryOf("cache-5").equals(Optional.of("cache-2"))
                        && cache.servers.isMember("cache-5")
                        && namespace.pods.find("cache-5").orElseThrow().running());
        uncordon("worker-0");
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void a_detached_node_stays_out_after_del_node(Flavour flavour) {
        begin(Topology.of(3, 1, 1), flavour, Volume.NETWORK);
        enter("cache-3");
        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-6"));

        owner.delNode("cache-3");
        namespace.seconds(30);

        assertTrue(namespace.isReleased("patch"), namespace::toString);
        assertTrue(leave().contains("cache-3 is no longer a member"));
        assertFalse(cache.servers.isMember("cache-3"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_borrowed_node_stays_out_after_del_node(int emptyNodes) {
        begin(Topology.of(List.of(1, 2 - emptyNodes, 1), emptyNodes), Flavour.REDIS_8, Volume.NETWORK);
        enter("cache-3");
        String spare = cache.pods().stream()
                .filter(pod -> cache.servers.primaryOf(pod).equals(Optional.of("cache-0")))
                .findFirst()
                .orElseThrow();

        owner.delNode(spare);
        namespace.seconds(30);

        assertTrue(leave().contains(spare + " is no longer a member"));
        assertFalse(cache.servers.isMember(spare));
        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void a_primary_that_has_lost_its_disk_in_a_power_cut_stalls_the_maintenance_at_once_with_the_commands() {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        cache.disturb();
        cache.servers.replaceLostPrimaries();

        namespace.pods.cutPower();
        cache.servers.loseDisk("cache-1");
        namespace.seconds(3);

        Condition stalled = namespace.condition("patch", ConditionType.Stalled).orElseThrow();
        assertEquals(Reason.Scattered.name(), stalled.getReason());
        assertTrue(stalled.getMessage().contains("have lost their disks: cache-1"), stalled::getMessage);
        assertTrue(stalled.getMessage().contains("CLUSTER MEET " + cache.servers.ip("cache-4")), stalled::getMessage);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_pod_that_restarts_empty_in_maintenance_replicates_at_the_end_unless_it_was_reset(boolean reset) {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        enter("cache-3");
        namespace.delete("cache-3");
        namespace.seconds(30);

        if (reset) {
            cache.servers.personResetsHard("cache-3");
        }
        namespace.seconds(30);
        leave();

        assertEquals(reset ? Optional.empty() : Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void slots_that_a_rebalance_gives_to_a_node_in_maintenance_move_away_and_return_to_it() {
        begin(Topology.of(3, 0, 1), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        assertEquals(List.of("cache-3"), owner.rebalance());
        SlotRanges slots = cache.servers.slots("cache-3");
        namespace.within(60, "they move away", () -> !cache.ownsSlots("cache-3") && namespace.isReleased("patch"));

        leave();
        assertEquals(slots, cache.servers.slots("cache-3"));
    }

    @Test
    void a_pod_without_a_volume_that_stops_while_its_maintenance_ends_is_joined_again() {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        namespace.pods.scheduler().gracePeriod(20);
        enter("cache-3");

        namespace.delete("cache-3");
        leave();
        namespace.seconds(30);

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void a_borrowed_node_that_has_lost_its_disk_is_not_waited_for() {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        enter("cache-3");

        cache.fail("cache-6");
        namespace.delete("cache-6");
        namespace.seconds(20);

        assertTrue(leave().contains("cache-6 was primary without slots"));
        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @ParameterizedTest
    @EnumSource(Volume.class)
    void an_empty_node_that_has_left_is_a_member_and_keeps_the_slots_of_a_rebalance(Volume volume) {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, volume);
        drain("worker-6");

        assertEquals(List.of("cache-6"), owner.rebalance());
        uncordon("worker-6");

        assertTrue(cache.ownsSlots("cache-6"));
        assertListed("cache-6 was primary without slots and is primary of [0-");
    }

    @Test
    void an_empty_pod_that_somebody_has_joined_to_another_shard_stays_there() {
        begin(THREE_WORKERS, Flavour.VALKEY_9, Volume.EMPTY_DIR);
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(60);
        namespace.operators.get(0).freeze(true);
        namespace.seconds(10);

        namespace.start(owner.addNode("cache-0"));
        namespace.seconds(5);
        owner.replicate("cache-0", "cache-2");
        namespace.operators.get(0).freeze(false);
        namespace.seconds(30);
        uncordon("worker-0");

        assertTrue(Set.of("cache-2", "cache-5")
                .contains(cache.servers.primaryOf("cache-0").orElseThrow()));
    }

    @Test
    void a_node_whose_slots_have_moved_stays_out_after_del_node() {
        begin(Topology.of(4, 0, 0), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-0");

        owner.delNode("cache-0");
        namespace.seconds(30);

        assertTrue(leave().contains("cache-0 is no longer a member"));
        assertFalse(cache.servers.isMember("cache-0"));
    }

    @Test
    void a_node_whose_slots_have_moved_stays_a_replica_if_it_was_made_one() {
        begin(Topology.of(4, 0, 0), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-0");

        owner.replicate("cache-0", "cache-1");
        namespace.seconds(10);

        assertTrue(leave().contains("and is replica of cache-1"));
        assertEquals(Role.REPLICA, cache.servers.role("cache-0"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HOST_PATH", "EMPTY_DIR"})
    void a_pod_with_another_node_id_is_not_evicted_for_its_return(Volume volume) {
        drained(volume);

        namespace.pods.uncordon("worker-0");
        namespace.finish(100);

        assertEquals(List.of(), namespace.on("worker-0"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3, 4})
    void an_early_uncordon_evicts_no_pod_whose_new_id_is_not_noted_yet(int seconds) {
        begin(THREE_WORKERS, Flavour.VALKEY_9, Volume.HOST_PATH);
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(60);
        namespace.seconds(seconds);

        namespace.pods.uncordon("worker-0");
        namespace.finish(100);

        assertEquals(1, evictions("cache-0"));
    }

    @Test
    void a_pod_that_a_later_drain_puts_on_its_old_files_is_joined_under_its_old_id() {
        drained(Volume.HOST_PATH);
        uncordon("worker-0");
        String worker = namespace.pods.machineOf("cache-5");
        namespace.pods.scheduler().fitsOnly("cache-5", "worker-0");

        drain(worker);
        namespace.pods.uncordon(worker);
        namespace.finish(100);

        assertEquals("worker-0", namespace.pods.machineOf("cache-5"));
        assertTrue(cache.servers.agreed());
    }

    /** Runs until the operator has chosen cache-6 as a temporary replica, but has not yet attached it to the shard. */
    private void untilLoanIsRecorded() {
        namespace.within(
                60,
                "the loan",
                () -> namespace
                        .condition("patch", ConditionType.Ready)
                        .filter(ready -> ready.getMessage().contains("cache-6 will "))
                        .isPresent());
    }

    @Test
    void an_empty_node_that_the_owner_attaches_just_before_it_is_borrowed_returns_to_that_primary() {
        begin(Topology.of(List.of(0, 1, 2), 1), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.kubernetes.apply("patch", "cache-0", spec -> {});
        untilLoanIsRecorded();
        namespace.operators.get(0).freeze(true);
        owner.replicate("cache-6", "cache-1");
        // The shard of cache-1 must not have a second replica, because the operator could borrow that replica.
        owner.delNode("cache-5");
        namespace.seconds(10);
        namespace.operators.get(0).freeze(false);
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        leave();
        assertEquals(Optional.of("cache-1"), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void a_node_that_the_owner_attaches_stays_a_replica_although_it_was_to_be_borrowed_for_new_slots() {
        begin(Topology.of(List.of(1, 1, 0), 2), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-5");
        cache.disturb();
        cache.servers.personReshards("cache-0", "cache-5", SlotRanges.of(0, 99));
        untilLoanIsRecorded();
        owner.replicate("cache-6", "cache-2");
        leave();
        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void a_borrowed_node_that_another_maintenance_has_promoted_returns_after_that_one() {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        owner.delNode("cache-3");
        namespace.kubernetes.apply("second", "cache-0", spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the handover", () -> cache.ownsSlots("cache-6"));
        namespace.kubernetes.delete("patch");
        namespace.seconds(20);
        assertEquals(
                Reason.WaitingToReturn.name(),
                namespace.condition("patch", ConditionType.Ready).orElseThrow().getReason());
        namespace.kubernetes.delete("second");
        namespace.finish(100);
        assertEquals(Optional.empty(), cache.servers.primaryOf("cache-6"));
    }

    private void migrate(String name, String pod) {
        namespace.kubernetes.apply(name, pod, spec -> spec.setDemoteNode(false));
        namespace.within(60, "the migration", () -> namespace.isReleased(name));
    }

    @Test
    void a_replica_that_the_owner_removes_gets_its_setting_back() {
        begin(Topology.of(4, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        migrate("patch", "cache-0");
        owner.delNode("cache-4");
        namespace.seconds(10);
        leave();
        assertEquals("yes", cache.servers.setting("cache-4", "cluster-allow-replica-migration"));
        assertFalse(cache.servers.isMember("cache-4"));
    }

    @Test
    void the_slots_of_a_rebalance_return_to_their_node_although_another_maintenance_has_moved_them_on() {
        begin(Topology.of(3, 0, 1), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        owner.rebalance();
        SlotRanges slots = cache.servers.slots("cache-3");
        namespace.within(60, "they move away", () -> !cache.ownsSlots("cache-3") && namespace.isReleased("patch"));
        migrate("second", "cache-0");
        namespace.kubernetes.delete("patch");
        namespace.seconds(30);
        namespace.kubernetes.delete("second");
        namespace.finish(100);
        assertEquals(slots, cache.servers.slots("cache-3"));
    }

    @Test
    void a_replica_that_has_followed_the_last_slot_returns_although_it_is_in_a_maintenance_of_its_own() {
        begin(Topology.of(4, 1, 0), Flavour.REDIS_7, Volume.NETWORK);
        namespace.kubernetes.apply("replica", "cache-7", spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("replica"));
        cache.fail("cache-7");
        migrate("patch", "cache-3");
        namespace.operators.get(0).freeze(true);
        cache.servers.restart("cache-7");
        namespace.seconds(5);
        namespace.operators.get(0).freeze(false);
        assertNotEquals(Optional.of("cache-3"), cache.servers.primaryOf("cache-7"), "it has followed the last slot");
        namespace.kubernetes.delete("patch");
        namespace.within(60, "the end", () -> namespace.kubernetes.get("patch").isEmpty());
        assertEquals(Optional.of("cache-3"), cache.servers.primaryOf("cache-7"));
    }

    @Test
    void a_pod_on_its_old_files_brings_no_removed_node_back() {
        drained(Volume.HOST_PATH);
        uncordon("worker-0");
        owner.delNode("cache-4");
        namespace.pods.scheduler().fitsOnly("cache-5", "worker-0");
        namespace.start(new Activities(namespace).evict(List.of("cache-5"), Activities.RETRY));
        namespace.finish(100);
        assertEquals("worker-0", namespace.pods.machineOf("cache-5"));
        assertTrue(cache.servers.inSync("cache-5"));
        assertFalse(cache.servers.isMember("cache-4"));
    }

    @Test
    void a_pod_on_the_old_files_of_a_replaced_primary_gives_up_their_slots_and_is_joined() {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        NodeId first = cache.servers.id("cache-0");
        namespace.pods.onHostPath("cache-0");
        namespace.addWorker("worker-6");
        namespace.pods.scheduler().fitsOnly("cache-0", "worker-6");
        cache.servers.replaceLostPrimaries();
        cache.fail("cache-0");
        namespace.delete("cache-0");
        namespace.within(60, "the election", () -> cache.ownsSlots("cache-3") && cache.servers.up("cache-0"));
        cache.pods().forEach(pod -> cache.servers.personForgets(pod, first));
        namespace.start(owner.addNode("cache-0").then(Activity.once(() -> owner.replicate("cache-0", "cache-3"))));
        namespace.seconds(30);

        // The update gives all other pods new addresses first, so the old nodes.conf of cache-0 has no valid address.
        namespace.pods.scheduler().fitsOnly("cache-0", "worker-0");
        namespace.start(new Activities(namespace).update(cache));
        namespace.finish(300);

        assertEquals(first, cache.servers.id("cache-0"));
        assertEquals(Optional.of("cache-3"), cache.servers.primaryOf("cache-0"));
    }

    @Test
    void a_promoted_pod_of_a_drain_does_not_wait_for_a_primary_that_the_owner_has_removed() {
        begin(Topology.of(4, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.start(new Activities(namespace).drainAgainstBudget("worker-4"));
        namespace.within(60, "the release", () -> namespace.isReleased("worker-4"));
        cache.fail("cache-0");
        namespace.within(60, "the election", () -> cache.ownsSlots("cache-4"));
        namespace.seconds(20);

        cache.servers.restart("cache-0");
        cache.servers.tick(5);
        owner.delNode("cache-0");

        namespace.within(60, "the slots move", () -> !cache.ownsSlots("cache-4"));
    }

    @Test
    void a_borrowed_node_that_is_the_primary_during_a_rebalance_is_empty_again_in_the_end() {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        cache.disturb();
        assertTrue(cache.servers.personFailsOver("cache-6"));
        namespace.seconds(5);
        cache.servers.personReshards("cache-6", "cache-1", SlotRanges.of(0, 99));
        namespace.seconds(30);

        leave();

        assertFalse(cache.ownsSlots("cache-6"));
        assertEquals(Optional.empty(), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void a_pod_that_the_owner_moves_right_after_its_restart_keeps_its_new_shard() {
        begin(Topology.of(List.of(2, 1, 1), 0), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.kubernetes.apply("patch", "cache-3", spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        namespace.operators.get(0).freeze(true);
        String address = cache.servers.ip("cache-5");
        namespace.delete("cache-3");
        namespace.delete("cache-5");
        namespace.seconds(40);
        assertNotEquals(address, cache.servers.ip("cache-5"), "the other shard was without its replica");
        owner.replicate("cache-3", "cache-2");
        namespace.operators.get(0).freeze(false);

        leave();

        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void a_restarted_pod_keeps_its_new_shard_although_its_snapshot_overlaps_with_another_maintenance() {
        begin(Topology.of(List.of(2, 1, 1), 0), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.kubernetes.apply("first", "cache-0", spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("first"));
        String replica = cache.ownsSlots("cache-3") ? "cache-6" : "cache-3";
        namespace.kubernetes.apply("patch", replica, spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        namespace.kubernetes.delete("first");
        namespace.seconds(30);
        namespace.operators.get(0).freeze(true);
        namespace.delete(replica);
        namespace.seconds(40);
        owner.replicate(replica, "cache-2");
        namespace.operators.get(0).freeze(false);

        leave();

        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf(replica));
    }

    @Test
    void a_restarted_pod_keeps_its_new_shard_although_a_maintenance_has_failed_over_in_both_shards() {
        begin(Topology.of(List.of(1, 1, 2), 0), Flavour.VALKEY_9, Volume.NETWORK);
        for (String primary : List.of("cache-0", "cache-2")) {
            namespace.kubernetes.apply(primary, primary, spec -> spec.setEvictHaReplica(false));
            namespace.within(60, "the release", () -> namespace.isReleased(primary));
        }
        String replica = cache.ownsSlots("cache-5") ? "cache-6" : "cache-5";
        namespace.kubernetes.apply("patch", replica, spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        namespace.kubernetes.delete("cache-2");
        namespace.seconds(30);
        namespace.operators.get(0).freeze(true);
        namespace.delete(replica);
        namespace.seconds(40);
        owner.replicate(replica, "cache-3");
        namespace.operators.get(0).freeze(false);

        namespace.kubernetes.delete("patch");

        namespace.within(60, "the end", () -> namespace.kubernetes.get("patch").isEmpty());
        assertEquals(Optional.of("cache-3"), cache.servers.primaryOf(replica));
    }

    @Test
    void a_replica_that_the_owner_moves_in_its_own_maintenance_is_not_taken_for_one_that_has_followed_slots() {
        begin(Topology.of(4, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        for (String pod : List.of("cache-0", "cache-5")) {
            namespace.kubernetes.apply(pod, pod, spec -> spec.setEvictHaReplica(false));
            namespace.within(60, "the release", () -> namespace.isReleased(pod));
        }
        namespace.seconds(5);
        owner.replicate("cache-5", "cache-4");
        namespace.seconds(5);
        migrate("patch", "cache-1");

        namespace.kubernetes.delete("cache-0");
        namespace.seconds(30);
        namespace.kubernetes.delete("patch");
        namespace.within(60, "the end", () -> namespace.kubernetes.get("patch").isEmpty());

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-5"));
    }

    @Test
    void a_borrowed_replica_returns_to_its_shard_after_a_rebalance() {
        begin(Topology.of(List.of(1, 2, 1), 0), Flavour.VALKEY_9, Volume.NETWORK);
        enter("cache-3");
        cache.disturb();
        cache.servers.personReshards("cache-1", "cache-2", SlotRanges.of(5461, 5999));
        namespace.seconds(10);

        leave();

        assertEquals(Optional.of("cache-1"), cache.servers.primaryOf("cache-4"));
        assertEquals(Optional.of("cache-1"), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void a_node_that_the_owner_has_moved_to_another_shard_is_not_replaced_there() {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.kubernetes.apply("patch", "cache-3", spec -> spec.setEvictHaReplica(false));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        namespace.seconds(3);
        owner.replicate("cache-3", "cache-1");
        namespace.kubernetes.change("patch", spec -> spec.setEvictHaReplica(true));
        namespace.seconds(30);

        leave();

        assertEquals(Optional.of("cache-1"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void a_pod_that_restarts_empty_keeps_the_shard_that_it_was_given_while_other_slots_have_moved() {
        begin(Topology.of(List.of(1, 1, 1, 0), 0), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        enter("cache-4");
        owner.replicate("cache-4", "cache-1");
        cache.servers.personSets("cache-5", "cluster-allow-replica-migration", "no");
        namespace.seconds(10);
        migrate("second", "cache-3");

        namespace.delete("cache-4");
        namespace.seconds(40);

        assertEquals(Optional.of("cache-1"), cache.servers.primaryOf("cache-4"));
    }

    @Test
    void a_pod_that_was_down_at_its_second_snapshot_is_joined_again_after_its_eviction() {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        namespace.addWorker("worker-6");
        namespace.pods.scheduler().fitsOnly("cache-5", "worker-6");
        drain("worker-5");
        cache.fail("cache-5");
        namespace.seconds(15);
        namespace.kubernetes.apply("patch", "cache-5", spec -> {});
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        cache.servers.restart("cache-5");
        namespace.pods.uncordon("worker-5");
        namespace.seconds(30);

        namespace.pods.scheduler().gracePeriod(20);
        namespace.delete("cache-5");
        namespace.kubernetes.delete("patch");
        namespace.finish(100);

        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf("cache-5"));
    }

    @Test
    void the_end_waits_for_a_silent_replica_whose_primary_has_lost_its_id_without_slots() {
        begin(Topology.of(4, 1, 0), Flavour.VALKEY_9, Volume.EMPTY_DIR);
        migrate("patch", "cache-0");
        cache.servers.trouble("cache-4", ServerException.Kind.Unreachable, "no answer");
        namespace.delete("cache-0");
        namespace.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        namespace.seconds(60);

        cache.servers.noTrouble("cache-4");
        leave();

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-4"));
        assertEquals("yes", cache.servers.setting("cache-4", "cluster-allow-replica-migration"));
    }

    @Test
    void two_replicas_that_know_only_old_addresses_are_connected_while_all_primaries_serve() {
        begin(Topology.of(3, 1, 0), Flavour.VALKEY_9, Volume.NETWORK);
        for (String pod : List.of("cache-3", "cache-4")) {
            namespace.pods.scheduler().bind(pod, namespace.pods.machineOf(pod));
            drain(namespace.pods.machineOf(pod));
        }
        namespace.operators.get(0).freeze(true);
        cache.disturb();
        for (String pod : List.of("cache-0", "cache-1", "cache-2", "cache-5")) {
            namespace.pods.scheduler().evict(pod);
            namespace.seconds(10);
        }
        namespace.operators.get(0).freeze(false);

        uncordon("worker-3", "worker-4");

        assertTrue(cache.servers.inSync("cache-3") && cache.servers.inSync("cache-4"));
    }

    @Test
    void a_restarted_node_that_has_migrated_because_of_its_spare_returns() {
        begin(Topology.of(3, 1, 1), Flavour.VALKEY_9, Volume.NETWORK);
        namespace.kubernetes.apply("patch", "cache-3", spec -> spec.setEvictHaReplica(true));
        namespace.within(
                60, "the loan", () -> cache.servers.primaryOf("cache-6").isPresent());
        namespace.operators.get(0).freeze(true);
        cache.fail("cache-4");
        namespace.delete("cache-3");
        namespace.seconds(40);
        assertTrue(cache.servers.hasMigrated("cache-3"));
        cache.servers.restart("cache-4");
        namespace.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        namespace.operators.get(0).freeze(false);

        leave();

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }
}
