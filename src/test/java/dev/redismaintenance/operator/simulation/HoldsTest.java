package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Crash;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Template;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests rolling updates and evictions that users have described in public reports: which pods the webhook holds, and
 * how each hold ends. The operator runs against a simulated cluster.
 */
class HoldsTest {
    private static final Topology PRIMARIES_FIRST = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
    private static final Template WITH_SIDECAR = new Template("v1", true, Optional.empty(), false);
    private static final Template CURE = WITH_SIDECAR.next(Optional.empty(), true);

    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private SimulatedStatefulSets workloads;
    private Activities activities;

    private void create(Topology topology, Flavour flavour) {
        namespace = new SimulatedNamespace(List.of(topology), flavour, Timing.PROMPT);
        namespace.addWorker("worker-9");
        cache = namespace.cluster("cache");
        workloads = new SimulatedStatefulSets(namespace);
        activities = new Activities(namespace);
    }

    private SimulatedStatefulSets.StatefulSet sample(Topology topology) {
        create(topology, Flavour.VALKEY_9);
        return workloads.add(cache, WITH_SIDECAR);
    }

    /** Swaps the roles in each shard, so that a rolling update reaches each primary before its replica. */
    private static Topology primariesLast(Topology topology) {
        List<List<String>> shards = topology.shards().stream()
                .map(shard -> List.of(shard.get(1), shard.get(0)))
                .toList();
        return new Topology(shards, topology.spares(), topology.machines(), Map.of());
    }

    private void finish() {
        namespace.within(
                900,
                "the end",
                () -> workloads.areComplete() && namespace.kubernetes.names().isEmpty());
    }

    private String refusalAfter(int seconds, String pod) {
        namespace.seconds(seconds);
        return namespace.takeRefusals().getOrDefault(pod, "not held");
    }

    /** Checks that the refusal refers to the maintenance of cache-5, and returns the message of that maintenance. */
    private String statusBehind(String refusal) {
        assertSays(refusal, "pod cache-5 goes first, and is stuck", "kubectl describe rnm cache-5 -n cache");
        return namespace.condition("cache-5", ConditionType.Ready).orElseThrow().getMessage();
    }

    private void fill() {
        cache.topology.pods().forEach(pod -> cache.servers.memory(pod, 64 << 20, 65 << 20));
    }

    /**
     * Drains the worker of cache-3 until the operator allows that pod to stop. The pod stays nevertheless, because a
     * PodDisruptionBudget refuses its eviction. The rest of the drain is stuck on a fault in another shard.
     */
    private void releaseReplicaOfStalledDrain() {
        sample(SimulatedNamespace.pairs(0, 3, 1, 4, 2, 4));
        cache.servers.trouble("cache-1", ServerException.Kind.Refused, "ERR max number of clients reached");
        namespace.start(activities.drainAgainstBudget("worker-3"));
        namespace.within(30, "the release", () -> namespace.isDrainable("cache-3"));
    }

    private static void assertSays(String message, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(message.contains(part), message));
    }

    @ParameterizedTest
    @CsvSource({"2, CONTAINER_ENDS", "1, CONTAINER_ENDS", "2, CONTAINER_STAYS", "1, CONTAINER_STAYS"})
    void the_update_that_cures_a_crashed_shard_goes_through_without_a_person(int shard, Crash how) {
        SimulatedStatefulSets.StatefulSet set = sample(PRIMARIES_FIRST);
        PRIMARIES_FIRST.shards().get(shard).forEach(pod -> workloads.crash(pod, how));
        namespace.seconds(10);
        set.apply(CURE);
        finish();
        assertTrue(cache.topology.pods().stream().allMatch(cache.servers::up));
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_server_that_returns_after_its_release_is_held_again_before_the_operator_has_looked() {
        sample(PRIMARIES_FIRST);
        workloads.crash("cache-0", Crash.CONTAINER_STAYS);
        namespace.pods.release("cache-0");
        workloads.repair("cache-0");
        assertFalse(namespace.stop("cache-0", Disruption.Kind.CONTROLLER_DELETION));
    }

    @Test
    void the_hold_for_an_empty_dir_names_the_deletion_if_the_data_may_be_on_a_claim() {
        SimulatedStatefulSets.StatefulSet set = sample(Topology.of(3, 0, 0));
        workloads.crash("cache-2", Crash.CONTAINER_STAYS_WITH_DATA);
        set.apply(CURE);
        assertSays(refusalAfter(30, "cache-2"), "not in an emptyDir", "kubectl delete pod cache-2 -n cache");

        namespace.delete("cache-2");
        finish();
    }

    @Test
    void an_empty_dir_holds_no_stopped_server_whose_shard_is_served() {
        SimulatedStatefulSets.StatefulSet set = sample(PRIMARIES_FIRST);
        workloads.crash("cache-5", Crash.CONTAINER_STAYS_WITH_DATA);
        set.apply(CURE);
        finish();
    }

    @ParameterizedTest
    @CsvSource({"CONTAINER_RESTARTS", "CONTAINER_STAYS_WITH_DATA"})
    void an_update_waits_for_a_restarting_primary_whose_empty_dir_has_the_only_copy(Crash how) {
        SimulatedStatefulSets.StatefulSet set = sample(Topology.of(3, 0, 0));
        workloads.crash("cache-2", how);
        set.apply(CURE);
        assertSays(refusalAfter(30, "cache-2"), "Keep the volume of pod cache-2");

        workloads.repair("cache-2");
        finish();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_update_waits_for_a_last_copy_in_an_empty_dir_until_its_server_is_back_or_a_person_gives_it_up(
            boolean back) {
        SimulatedStatefulSets.StatefulSet set = sample(Topology.of(3, 0, 0));
        namespace.pods.withoutVolume("cache-2");
        workloads.crash("cache-2", Crash.CONTAINER_ENDS_ON_EMPTY_DIR);
        set.apply(CURE);
        assertSays(
                refusalAfter(30, "cache-2"),
                "last copy",
                "kubectl label pod cache-2 -n cache redis-maintenance.dev/drainable=true");

        if (back) {
            workloads.repair("cache-2");
        } else {
            namespace.pods.label("cache-2", true);
        }
        namespace.within(300, "the update", () -> namespace.wasEvicted("cache-2"));
        assertEquals(back, cache.slotsMoved());
    }

    @Test
    void an_update_replaces_a_crashing_replica_with_an_empty_dir() {
        SimulatedStatefulSets.StatefulSet set = sample(PRIMARIES_FIRST);
        namespace.pods.withoutVolume("cache-5");
        workloads.crash("cache-5", Crash.CONTAINER_ENDS_ON_EMPTY_DIR);
        set.apply(CURE);
        finish();
        assertTrue(cache.servers.inSync("cache-5"));
    }

    @Test
    void an_update_replaces_the_pods_whose_empty_dirs_no_server_has_ever_served_from() {
        create(Topology.of(0, 0, 0), Flavour.VALKEY_9);
        SimulatedStatefulSets.StatefulSet set = workloads.addNeverStarted(cache, List.of("worker-9", "worker-9"));
        cache.pods().forEach(pod -> workloads.crash(pod, Crash.CONTAINER_ENDS_ON_EMPTY_DIR));

        set.apply(set.first.next(Optional.empty(), true));

        namespace.within(120, "the update", workloads::areComplete);
    }

    @Test
    void an_eviction_is_held_for_the_last_volume_of_a_shard_but_not_for_a_replica_of_another() {
        sample(PRIMARIES_FIRST);
        List.of("cache-0", "cache-3", "cache-1", "cache-4").forEach(pod -> workloads.crash(pod, Crash.CONTAINER_ENDS));
        namespace.start(activities.evict(List.of("cache-0", "cache-5"), Activities.RETRY));
        assertSays(refusalAfter(60, "cache-0"), "Keep the volume of pod cache-0");
        assertEquals(List.of("cache-5"), namespace.pods.scheduler().evictions());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_drain_takes_a_replica_whose_server_refuses_the_operator(boolean withMaintenanceOfPerson) {
        sample(SimulatedNamespace.pairs(0, 3, 1, 4, 2, 4));
        cache.servers.trouble("cache-3", ServerException.Kind.Refused, "ERR max number of clients reached");
        if (withMaintenanceOfPerson) {
            MachineScene.applyNode(namespace.world, "patch", "worker-3", spec -> {});
            namespace.seconds(5);
        }

        namespace.start(activities.drain("worker-3"));
        namespace.within(30, "the eviction", () -> namespace.wasEvicted("cache-3"));
    }

    @Test
    void a_release_is_taken_back_when_the_primary_of_the_released_replica_fails() {
        releaseReplicaOfStalledDrain();
        workloads.crash("cache-0", Crash.CONTAINER_ENDS);
        namespace.within(2, "the hold", () -> !namespace.isDrainable("cache-3"));
    }

    @Test
    void a_release_ends_with_the_maintenance_that_watches_over_it() {
        releaseReplicaOfStalledDrain();
        namespace.kubernetes.delete("worker-3");
        namespace.within(2, "the hold", () -> !namespace.isDrainable("cache-3"));
    }

    @Test
    void a_replica_that_min_replicas_to_write_needs_is_held_and_the_refusal_says_what_its_deletion_costs() {
        sample(PRIMARIES_FIRST);
        cache.servers.configure("cache-0", Setting.MIN_REPLICAS_TO_WRITE, "1");
        namespace.start(activities.evict(List.of("cache-3"), Activities.RETRY));
        assertSays(refusalAfter(30, "cache-3"), "Deleting pod cache-3 now would stop the writes");
    }

    @Test
    void the_hold_of_a_last_live_copy_names_its_crashed_replica_whose_deletion_ends_it() {
        SimulatedStatefulSets.StatefulSet set = sample(primariesLast(PRIMARIES_FIRST));
        fill();
        workloads.crash("cache-2", Crash.CONTAINER_ENDS);
        set.apply(CURE);
        assertSays(refusalAfter(15, "cache-5"), "kubectl delete pod cache-2 -n cache");
        String refusal = refusalAfter(150, "cache-5");
        assertSays(refusal, "InsufficientCapacity", "kubectl delete pod cache-2 -n cache", "Do not delete pod cache-5");
        assertFalse(refusal.contains("kubectl delete pod cache-5"), refusal);
        namespace.delete("cache-2");
        finish();
    }

    @Test
    void the_deletion_of_a_pod_with_the_last_copy_is_advised_only_if_its_data_is_on_its_claim() {
        SimulatedStatefulSets.StatefulSet set = sample(primariesLast(PRIMARIES_FIRST));
        List.of("cache-0", "cache-3", "cache-1", "cache-4").forEach(pod -> workloads.crash(pod, Crash.CONTAINER_ENDS));
        set.apply(CURE);

        String refusal = refusalAfter(60, "cache-5");

        assertSays(refusal, "If its data is on data-cache-3", "not in an emptyDir", "kubectl delete pod cache-3");
        assertFalse(refusal.contains("loses no data"), refusal);
    }

    @Test
    void a_drain_names_the_crashed_replica_too_but_not_its_deletion_which_would_cure_nothing() {
        sample(PRIMARIES_FIRST);
        fill();
        workloads.crash("cache-3", Crash.CONTAINER_ENDS);
        namespace.start(activities.drain("worker-0"));
        String refusal = refusalAfter(170, "cache-0");
        assertSays(refusal, "kubectl describe pod cache-3 -n cache", "Do not delete pod cache-0");
        assertFalse(refusal.contains("kubectl delete"), refusal);
        workloads.repair("cache-3");
        namespace.within(60, "the drain", () -> namespace.on("worker-0").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 90})
    void two_stateful_sets_that_are_updated_together_wait_for_their_replicas_and_move_no_slot(int start) {
        create(PRIMARIES_FIRST, Flavour.VALKEY_9);
        SimulatedStatefulSets.StatefulSet primaries =
                workloads.add("leader", cache, new StatefulSetRules(0, 3, 0, true, Optional.empty()), WITH_SIDECAR);
        SimulatedStatefulSets.StatefulSet replicas =
                workloads.add("follower", cache, new StatefulSetRules(3, 3, 0, true, Optional.empty()), WITH_SIDECAR);
        cache.topology.pods().forEach(pod -> namespace.pods.scheduler().startsIn(pod, start));
        List.of(primaries, replicas).forEach(set -> set.apply(CURE));
        finish();
        assertFalse(cache.slotsMoved());
    }

    @ParameterizedTest
    @CsvSource({"false, 120", "true, 30"})
    void the_slots_move_when_the_replica_has_not_returned_in_time_and_sooner_for_an_autoscaler(
            boolean autoscaler, int seconds) {
        sample(PRIMARIES_FIRST);
        workloads.crash("cache-3", Crash.CONTAINER_ENDS);
        namespace.start(autoscaler ? activities.scaleDown("worker-0") : activities.drain("worker-0"));
        namespace.seconds(seconds - 1);
        assertFalse(cache.slotsMoved());
        namespace.within(40, "the drain", () -> namespace.wasEvicted("cache-0"));
    }

    @Test
    void an_update_uses_no_empty_node_while_other_primaries_have_room() {
        SimulatedStatefulSets.StatefulSet set = sample(Topology.of(3, 0, 1));
        set.apply(CURE);
        namespace.within(900, "the update", () -> {
            assertTrue(cache.servers.primaryOf("cache-3").isEmpty() && !cache.ownsSlots("cache-3"));
            return set.isComplete();
        });
        finish();
    }

    @ParameterizedTest
    @CsvSource({"cache-2, cache-3", "cache-3, cache-2"})
    void a_rebalance_during_an_update_does_not_keep_the_roles_from_returning(String from, String to) {
        sample(primariesLast(PRIMARIES_FIRST)).apply(CURE);
        PRIMARIES_FIRST.machines().forEach(namespace.pods.scheduler()::bind);
        namespace.within(
                60,
                "the return of cache-5",
                () -> namespace
                        .condition("cache-5", ConditionType.Ready)
                        .filter(c -> c.getReason().equals("WaitingForUpdate"))
                        .isPresent());
        cache.servers.personMovesSlots(from, to, cache.servers.slots(from).common(SlotRanges.of(5000, 11_000)));
        finish();
        assertTrue(cache.ownsSlots("cache-5"));
    }

    @ParameterizedTest
    @CsvSource({"VALKEY_8, VALKEY_9", "REDIS_7, REDIS_8"})
    void a_canary_with_a_newer_data_format_stays_a_replica(Flavour before, Flavour after) {
        create(primariesLast(PRIMARIES_FIRST), before);
        workloads
                .add("cache", cache, new StatefulSetRules(0, 6, 5, true, Optional.empty()), WITH_SIDECAR)
                .apply(CURE);
        namespace.within(60, "the replacement", () -> namespace.wasEvicted("cache-5"));
        cache.servers.update("cache-5", after);
        finish();
        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf("cache-5"));
    }

    @Test
    void a_role_does_not_return_to_a_newer_leader_while_the_stateful_set_of_the_followers_is_unchanged() {
        create(PRIMARIES_FIRST, Flavour.REDIS_7);
        SimulatedStatefulSets.StatefulSet leaders =
                workloads.add("leader", cache, new StatefulSetRules(0, 3, 0, true, Optional.empty()), WITH_SIDECAR);
        workloads.add("follower", cache, new StatefulSetRules(3, 3, 0, true, Optional.empty()), WITH_SIDECAR);

        leaders.apply(CURE);
        for (String leader : List.of("cache-2", "cache-1", "cache-0")) {
            namespace.within(120, "the replacement", () -> namespace.wasEvicted(leader));
            cache.servers.update(leader, Flavour.REDIS_8);
        }
        finish();

        assertTrue(Stream.of("cache-3", "cache-4", "cache-5").allMatch(cache::ownsSlots));
    }

    @Test
    void a_replica_that_cannot_copy_after_a_rollback_is_named_with_both_versions() {
        SimulatedStatefulSets.StatefulSet set = sample(PRIMARIES_FIRST);
        namespace.neverReplicates("cache-5");
        set.apply(CURE);
        namespace.within(60, "the replacement", () -> namespace.wasEvicted("cache-5"));
        cache.servers.update("cache-5", Flavour.VALKEY_8);
        assertSays(
                statusBehind(refusalAfter(100, "cache-4")),
                "cache-5 runs valkey 8",
                "cache-2 runs valkey 9",
                "hash fields expire");
    }

    @ParameterizedTest
    @ValueSource(strings = {"login", "renamed"})
    void a_new_password_stops_the_update_at_its_first_pod_until_the_named_commands_have_run(String secret) {
        create(PRIMARIES_FIRST, Flavour.VALKEY_9);
        namespace.kubernetes.putSecret("login", Map.of("password", "old"));
        SimulatedStatefulSets.StatefulSet set =
                workloads.add(cache, new Template("v1", false, Optional.of("login"), false));
        namespace.second();
        namespace.kubernetes.putSecret(secret, Map.of("password", "new"));
        set.apply(set.first.next(Optional.of(secret), false));
        assertSays(
                statusBehind(refusalAfter(100, "cache-4")),
                "cache-5 and the other servers cannot replicate, because their passwords differ",
                "ACL SETUSER");
        assertEquals(List.of("cache-5"), namespace.pods.scheduler().evictions());
        workloads.acceptNewPassword("cache-4");
        finish();
    }

    @ParameterizedTest
    @CsvSource({"false, 3, 20", "false, 10, 600", "true, 120, 180"})
    void a_tool_that_gives_up_and_tries_again_finds_the_slots_moved(boolean autoscaler, int attempt, int pause) {
        sample(Topology.of(3, 0, 0));
        namespace.moves.pause();
        namespace.start(
                autoscaler ? activities.scaleDown("worker-0") : activities.drainInAttempts("worker-0", attempt, pause));
        namespace.seconds(attempt + 15);
        namespace.moves.resume();
        namespace.within(pause, "the next attempt", () -> namespace.wasEvicted("cache-0"));
        finish();
        assertTrue(cache.ownsSlots("cache-0"));
    }

    @Test
    void what_was_kept_for_a_tool_gives_way_to_a_person() {
        sample(PRIMARIES_FIRST);
        namespace.start(activities.drainInAttempts("worker-0", 3, 3600));
        namespace.seconds(30);
        namespace.kubernetes.apply("by-hand", null, spec -> spec.setNodeName("worker-1"));
        namespace.within(60, "the release", () -> namespace.isReleased("by-hand"));
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_return_that_stalls_in_one_cluster_does_not_hold_the_next_drain_of_that_worker_in_another() {
        namespace = new SimulatedNamespace(
                SimulatedNamespace.pairs(0, 3, 1, 4, 2, 4), SimulatedNamespace.pairs(0, 3, 1, 4, 2, 4));
        activities = new Activities(namespace);
        namespace.neverReplicates("queue-0");
        namespace.pods.scheduler().bind("cache-0", "worker-0");
        namespace.start(activities.reboot("worker-0", 5));
        namespace.within(
                200,
                "the stall",
                () -> namespace.isStalled("worker-0")
                        && namespace.cluster("cache").ownsSlots("cache-0"));
        namespace.start(activities.drain("worker-0"));
        namespace.within(60, "the second drain", () -> !namespace.on("worker-0").contains("cache-0"));
    }

    @Test
    void the_time_that_a_replica_has_waited_for_a_person_does_not_count_when_it_restarts() {
        create(PRIMARIES_FIRST, Flavour.VALKEY_9);
        namespace.kubernetes.putSecret("login", Map.of("password", "old"));
        workloads.add(cache, new Template("v1", false, Optional.of("login"), false));
        namespace.second();
        namespace.kubernetes.putSecret("login", Map.of("password", "new"));
        namespace.pods.scheduler().startsIn("cache-5", 20);
        namespace.delete("cache-5");
        namespace.start(activities.evict(List.of("cache-2"), Activities.RETRY));
        assertSays(refusalAfter(200, "cache-2"), "because their passwords differ");
        namespace.delete("cache-5");
        namespace.seconds(60);
        assertFalse(cache.slotsMoved());
    }
}
