package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Owner;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Template;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a drain waits for the absent replica of a primary. The operator may copy the shard to another node or
 * migrate its slots only if that replica cannot return. The cluster is simulated.
 */
class WaitingBeforeCopyingTest {
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);

    /** Each pod has its own worker, so a second worker can be drained without losing the majority. */
    private static final Topology APART = Topology.of(3, 1, 0);

    /** These seconds exceed the time for which the operator waits for a broken replica. */
    private static final int LONG = 200;

    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private Activities activities;

    private void create(Topology topology, boolean localVolumes) {
        namespace = new SimulatedNamespace(topology);
        cache = namespace.cluster("cache");
        activities = new Activities(namespace);
        if (localVolumes) {
            topology.machines().forEach(namespace.pods.scheduler()::bind);
        }
    }

    private void drain(String worker) {
        namespace.start(activities.drain(worker));
        awaitEmpty(worker, 120);
    }

    private void maintain(String name, String worker) {
        namespace.kubernetes.apply(name, null, spec -> spec.setNodeName(worker));
        namespace.within(120, "the release of " + worker, () -> namespace.isReleased(name));
    }

    private void awaitEmpty(String worker, int seconds) {
        namespace.within(
                seconds, worker + " is empty", () -> namespace.on(worker).isEmpty());
    }

    private String refusalAfter(int seconds, String pod) {
        namespace.seconds(seconds);
        return namespace.takeRefusals().getOrDefault(pod, "not held");
    }

    /**
     * Waits for the operator's first ProtectedCluster status, checks the status and reason of its condition
     * {@code Drainable}, and returns the condition's message.
     */
    private String verdict(String expected) {
        ProtectionReports reports = new ProtectionReports(namespace).monitor(true);
        namespace.within(20, "the verdict", () -> !reports.names().isEmpty());
        String message = reports.condition("cache", "Drainable").message();
        assertEquals(expected, reports.verdict("cache", "Drainable"), message);
        return message;
    }

    private void addBudget(int maxUnavailable) {
        namespace.pods.scheduler().addBudget("cache", cache.topology.pods(), maxUnavailable);
    }

    private boolean isEmptyNode(String pod) {
        return cache.servers.primaryOf(pod).isEmpty() && !cache.ownsSlots(pod);
    }

    private static void assertSays(String message, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(message.contains(part), message));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void a_second_drain_waits_for_the_first_worker_whatever_the_budget_allows(int maxUnavailable) {
        create(SAMPLE, true);
        addBudget(maxUnavailable);
        drain("worker-0");
        namespace.start(activities.drain("worker-2"));

        assertSays(refusalAfter(LONG, "cache-2"), "ReplicaAway", "cache-5", "worker worker-0");
        assertEquals(List.of("cache-2", "cache-4"), namespace.on("worker-2"));

        namespace.pods.uncordon("worker-0");
        awaitEmpty("worker-2", 120);
        namespace.pods.uncordon("worker-2");
        namespace.finish(120);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_drain_waits_for_a_replica_that_was_drained_without_the_operator() {
        create(APART, true);
        namespace.pods.cordon("worker-3");
        namespace.delete("cache-3");
        namespace.start(activities.drain("worker-0"));

        assertSays(refusalAfter(LONG, "cache-0"), "cache-3", "kubectl uncordon worker-3");

        namespace.pods.uncordon("worker-3");
        awaitEmpty("worker-0", 60);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void two_drains_that_have_each_taken_a_replica_of_the_other_do_not_wait_for_ever() {
        create(SimulatedNamespace.pairs(0, 1, 1, 0, 2, 3, 3, 4, 4, 2), true);
        List.of("worker-0", "worker-1").forEach(namespace.pods::cordon);
        List.of("cache-5", "cache-6").forEach(namespace::delete);

        List.of("worker-0", "worker-1").forEach(worker -> namespace.start(activities.drain(worker)));

        namespace.finishActivities(600);
    }

    @Test
    void the_maintenance_of_a_person_waits_too_until_it_asks_for_a_migration() {
        create(APART, true);
        namespace.kubernetes.apply("first", null, spec -> spec.setNodeName("worker-3"));
        namespace.within(30, "the first release", () -> namespace.isReleased("first"));
        namespace.kubernetes.apply("second", null, spec -> spec.setNodeName("worker-0"));

        namespace.within(5, "the refusal", () -> namespace.isStalled("second"));
        namespace.seconds(30);
        assertFalse(cache.slotsMoved());

        namespace.kubernetes.apply("second", null, spec -> {
            spec.setNodeName("worker-0");
            spec.setDemoteNode(false);
        });
        namespace.within(120, "the second release", () -> namespace.isReleased("second"));
        assertTrue(cache.slotsMoved());
    }

    @Test
    void a_replica_that_was_dead_before_its_drain_gets_one_more_start_before_the_slots_move() {
        create(APART, true);
        SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
        workloads.add(cache, Template.PLAIN);
        workloads.crash("cache-3", SimulatedStatefulSets.Crash.CONTAINER_STAYS);
        namespace.seconds(30);
        drain("worker-3");
        namespace.start(activities.drain("worker-0"));
        assertSays(refusalAfter(LONG, "cache-0"), "ReplicaAway", "worker worker-3");
        assertFalse(cache.slotsMoved());
        namespace.pods.uncordon("worker-3");
        awaitEmpty("worker-0", LONG);
        assertTrue(cache.slotsMoved());
    }

    @Test
    void a_replica_that_stays_dead_on_a_released_worker_is_not_waited_for() {
        create(APART, true);
        new SimulatedStatefulSets(namespace).add(cache, Template.PLAIN);
        cache.fail("cache-3");
        namespace.seconds(30);
        maintain("first", "worker-3");
        maintain("second", "worker-0");
        assertTrue(cache.slotsMoved());
    }

    @Test
    void the_time_that_a_replica_has_spent_in_maintenance_does_not_shorten_the_wait_for_its_restart() {
        create(APART, true);
        namespace.pods.scheduler().gracePeriod(10);
        addBudget(0);
        namespace.start(activities.evictByName(List.of("cache-0")));
        namespace.seconds(20);
        namespace.start(activities.evictByName(List.of("cache-3")));
        namespace.seconds(LONG);

        namespace.pods.scheduler().removeBudget("cache");

        namespace.finish(LONG);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_primary_waits_for_a_replica_that_the_others_remember_with_a_spare() {
        create(Topology.of(3, 1, 1), true);
        maintain("first", "worker-0");
        maintain("second", "worker-3");
        drain("worker-3");
        namespace.kubernetes.delete("first");
        namespace.within(
                120,
                "the spare is free",
                () -> namespace.kubernetes.get("first").isEmpty());
        namespace.start(activities.drain("worker-0"));
        assertSays(refusalAfter(LONG, "cache-0"), "ReplicaAway", "cache-3");
    }

    @Test
    void the_maintenance_of_a_pod_moves_no_slots_while_its_replica_only_has_to_leave_their_worker() {
        create(APART.onMachine("worker-0", "cache-3"), false);
        namespace.kubernetes.apply("repair", null, spec -> spec.setPodName("cache-0"));
        namespace.within(10, "the refusal", () -> namespace.isStalled("repair"));
        assertSays(
                namespace.condition("repair", ConditionType.Ready).orElseThrow().getMessage(),
                "cache-3",
                "nodeName: worker-0");
        namespace.pods.cordon("worker-0");
        namespace.delete("cache-3");
        namespace.within(60, "the release", () -> namespace.isReleased("repair"));
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_primary_whose_replica_cannot_save_names_the_empty_pod_that_it_has_lost_before() {
        create(Topology.of(List.of(2, 1, 1), 0), false);
        List.of("cache-0", "cache-6").forEach(namespace.pods::withoutVolume);
        namespace.delete("cache-6");
        namespace.seconds(30);
        // The other nodes remember the deleted cache-6 only as a replica of the node ID of cache-0. Restart cache-0
        // with
        // a new ID, so that nothing links cache-6 to its shard any more.
        namespace.start(activities.reboot("worker-0", 10));
        namespace.seconds(90);
        cache.servers.failSave("cache-0");
        namespace.start(activities.evictByName(List.of("cache-3")));
        assertSays(refusalAfter(30, "cache-3"), "pod cache-6 runs empty");
    }

    @Test
    void a_replica_moves_first_if_its_shard_loses_the_copy_on_another_worker_during_the_drain() {
        create(Topology.of(List.of(2, 1, 1), 0).onMachine("worker-0", "cache-3"), false);
        namespace.start(activities.drain("worker-0"));
        namespace.within(
                10,
                "the maintenance of the replica",
                () -> namespace.kubernetes.get("worker-0-cache-3").isPresent());

        new Owner(cache).delNode("cache-6");

        awaitEmpty("worker-0", LONG);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void no_replica_is_borrowed_whose_shard_would_be_left_on_one_worker() {
        create(Topology.of(List.of(2, 1, 1), 0).onMachine("worker-0", "cache-3"), true);

        drain("worker-5");

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void a_spot_notice_ends_the_wait_and_saves_the_shard_but_an_autoscaler_does_not() {
        create(APART, true);
        addBudget(1);
        drain("worker-3");
        namespace.start(activities.drain("worker-0"));
        namespace.taintWithDeadline("worker-0", true);
        namespace.seconds(60);
        assertFalse(cache.slotsMoved());

        namespace.spotNotice("worker-0");

        namespace.within(100, "the slots have left", () -> !cache.ownsSlots("cache-0"));
    }

    @Test
    void no_slot_moves_while_a_budget_would_refuse_the_eviction() {
        create(Topology.of(3, 0, 0), false);
        addBudget(0);
        namespace.start(activities.drain("worker-0"));

        assertSays(refusalAfter(15, "cache-0"), "BudgetTooSmall", "kubectl patch pdb cache");
        assertFalse(cache.slotsMoved());

        namespace.pods.scheduler().changeBudget("cache", 1);
        awaitEmpty("worker-0", 120);
    }

    @Test
    void no_spare_is_borrowed_while_a_budget_would_refuse_the_eviction() {
        create(Topology.of(3, 1, 1), true);
        addBudget(0);
        namespace.start(activities.drain("worker-3"));

        namespace.seconds(30);

        assertSays(
                namespace
                        .condition("worker-3", ConditionType.Ready)
                        .orElseThrow()
                        .getMessage(),
                "PodDisruptionBudget cache");
        assertTrue(isEmptyNode("cache-6"));
    }

    @Test
    void a_budget_that_kubernetes_cannot_count_is_named_by_the_verdict_and_by_the_drain() {
        create(SAMPLE, false);
        addBudget(2);
        namespace.pods.scheduler().failSync("cache");

        assertSays(verdict("False BudgetTooSmall"), "scale subresource", "kubectl edit pdb cache");

        namespace.start(activities.drain("worker-0"));
        namespace.seconds(40);
        assertSays(
                namespace
                        .condition("worker-0", ConditionType.Ready)
                        .orElseThrow()
                        .getMessage(),
                "scale subresource");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_replica_that_a_cancelled_request_has_closed_opens_for_its_primary(boolean eviction) {
        create(APART, true);
        Activity request = eviction
                ? Activity.once(() -> namespace.stop("cache-3", Disruption.Kind.EVICTION))
                : activities.drainAgainstBudget("worker-3");
        namespace.start(request);
        namespace.within(30, "the release", () -> namespace.isDrainable("cache-3"));
        namespace.cancel(request);

        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));

        namespace.within(60, "the handover", () -> namespace.isReleased("patch"));
        assertTrue(cache.ownsSlots("cache-3"));
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_drain_leaves_the_node_of_a_scale_up_empty_if_its_pods_can_start_elsewhere() {
        create(Topology.of(3, 1, 1).onMachine("worker-0", "cache-4"), false);
        namespace.start(activities.drain("worker-0"));

        for (int second = 0; second < 60; second++) {
            namespace.second();
            assertTrue(isEmptyNode("cache-6"));
        }

        assertEquals(List.of(), namespace.on("worker-0"));
        assertEquals(List.of("cache-6"), new Owner(cache).rebalance());
    }

    @Test
    void a_drain_moves_the_replica_of_a_shard_on_one_worker_instead_of_borrowing_a_node() {
        create(Topology.of(3, 1, 1).onMachine("worker-0", "cache-3"), false);
        namespace.start(activities.drain("worker-0"));

        namespace.within(120, "the drain", () -> {
            assertTrue(isEmptyNode("cache-6"));
            return namespace.on("worker-0").isEmpty();
        });
    }

    @Test
    void a_drain_borrows_a_node_for_a_replica_that_cannot_start_elsewhere() {
        create(Topology.of(3, 1, 1), true);

        drain("worker-3");

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-6"));
    }

    @Test
    void the_verdict_and_the_hold_name_an_empty_pod_outside_the_cluster_with_the_commands_that_join_it() {
        create(SAMPLE, false);
        NodeId lost = cache.servers.id("cache-3");
        namespace.pods.withoutVolume("cache-3");
        namespace.delete("cache-3");
        namespace.seconds(30);
        String[] advice = {
            "pod cache-3 runs empty",
            "CLUSTER MEET " + cache.servers.ip("cache-0"),
            "CLUSTER REPLICATE " + cache.servers.id("cache-0").value(),
            "CLUSTER FORGET " + lost.value()
        };

        assertSays(verdict("False ReplicaNotJoined"), advice);
        namespace.start(activities.drain("worker-0"));
        assertSays(refusalAfter(11, "cache-0"), advice);
        namespace.seconds(LONG);

        cache.servers.personMeets("cache-3", cache.servers.ip("cache-0"));
        namespace.seconds(2);
        cache.servers.personReplicates("cache-3", "cache-0");
        awaitEmpty("worker-0", 60);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void the_hold_names_an_empty_pod_outside_the_cluster_also_while_another_worker_has_the_turn() {
        create(SAMPLE, false);
        namespace.pods.withoutVolume("cache-3");
        namespace.delete("cache-3");
        namespace.seconds(30);
        namespace.pods.scheduler().startsIn("cache-4", LONG);
        namespace.start(activities.evict(List.of("cache-4"), Activities.RETRY));
        namespace.within(30, "the eviction", () -> namespace.wasEvicted("cache-4"));

        namespace.start(activities.evict(List.of("cache-0"), Activities.RETRY));

        assertSays(refusalAfter(11, "cache-0"), "pod cache-3 runs empty");
    }

    @Test
    void the_empty_pod_of_a_scale_up_is_not_taken_for_a_replica_that_crashes() {
        create(APART, false);
        new SimulatedStatefulSets(namespace).add(cache, Template.PLAIN).scaleUp("worker-1");
        namespace.neverStarts("cache-3");
        namespace.delete("cache-3");
        namespace.seconds(20);
        namespace.start(activities.drain("worker-0"));

        assertFalse(refusalAfter(20, "cache-0").contains("CLUSTER FORGET"));
        awaitEmpty("worker-0", LONG);
    }

    @Test
    void an_empty_pod_outside_the_cluster_leaves_the_worker_of_a_persons_maintenance() {
        create(SAMPLE, false);
        String empty =
                new SimulatedStatefulSets(namespace).add(cache, Template.PLAIN).scaleUp("worker-1");
        namespace.seconds(5);
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-1"));
        namespace.within(30, "the release", () -> namespace.isReleased("patch"));

        drain("worker-1");

        assertTrue(namespace.wasEvicted(empty));
    }

    @Test
    void the_verdict_and_the_hold_name_a_missing_replication_password_at_once() {
        create(SAMPLE, false);
        namespace.kubernetes.putSecret("login", Map.of("password", "hunter2"));
        new SimulatedStatefulSets(namespace).add(cache, new Template("v1", false, Optional.of("login"), false));
        namespace.second();
        cache.topology.pods().forEach(pod -> cache.servers.configure(pod, "masterauth", ""));

        assertSays(verdict("False WaitingForReplica"), "CONFIG SET primaryauth");
        namespace.start(activities.drain("worker-0"));
        String refusal = refusalAfter(11, "cache-0");
        assertSays(refusal, "has no primaryauth", "CONFIG SET primaryauth", "cache-0 cache-1 cache-2");
        assertFalse(refusal.contains("hunter2"), refusal);
        namespace.seconds(LONG);

        cache.topology.pods().forEach(pod -> cache.servers.configure(pod, "masterauth", "hunter2"));
        awaitEmpty("worker-0", 60);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void a_drain_behind_a_pod_that_has_returned_without_the_replication_password_names_it_at_once() {
        create(SAMPLE, true);
        namespace.kubernetes.putSecret("login", Map.of("password", "hunter2"));
        new SimulatedStatefulSets(namespace).add(cache, new Template("v1", false, Optional.of("login"), false));
        namespace.second();
        drain("worker-0");
        namespace.pods.uncordon("worker-0");
        namespace.within(10, "the start", () -> namespace.on("worker-0").size() == 2);
        namespace.start(() -> {
            namespace.on("worker-0").forEach(pod -> cache.servers.configure(pod, "masterauth", ""));
            return false;
        });

        namespace.start(activities.drain("worker-1"));

        assertSays(refusalAfter(21, "cache-3"), "CONFIG SET primaryauth", "cache-0 cache-5");
    }

    @Test
    void the_verdict_and_the_hold_name_the_setting_that_needs_a_replica_at_once() {
        create(APART, false);
        cache.servers.configure("cache-0", Setting.MIN_REPLICAS_TO_WRITE, "1");
        namespace.seconds(5);
        assertSays(verdict("False GateRefused"), "min-replicas-to-write");

        namespace.start(activities.drain("worker-3"));
        assertSays(refusalAfter(11, "cache-3"), "CONFIG SET min-replicas-to-write 0");

        cache.servers.personSets("cache-0", Setting.MIN_REPLICAS_TO_WRITE, "0");
        awaitEmpty("worker-3", 30);
    }

    @Test
    void the_update_of_the_only_pod_says_that_nothing_can_take_over_and_how_to_let_it_go() {
        create(Topology.of(1, 0, 0), true);
        namespace.start(activities.update(cache));

        String refusal = refusalAfter(10, "cache-0");

        assertSays(
                refusal,
                "nothing can take over",
                "data-cache-0",
                "kubectl label pod cache-0 -n cache redis-maintenance.dev/drainable=true");
        assertFalse(refusal.contains("maxmemory") || refusal.contains("allowKeyLoss"), refusal);
    }

    @Test
    void a_drain_during_a_version_update_hands_over_to_the_newer_replica() {
        namespace = new SimulatedNamespace(List.of(APART), Flavour.REDIS_7, Timing.PROMPT);
        cache = namespace.cluster("cache");
        activities = new Activities(namespace);
        namespace.pods.template("cache", "v2");
        namespace.delete("cache-3");
        cache.servers.update("cache-3", Flavour.REDIS_8);
        namespace.seconds(20);

        drain("worker-0");

        assertTrue(cache.ownsSlots("cache-3"));
        assertFalse(cache.slotsMoved());
    }
}
