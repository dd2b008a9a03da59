package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.StatefulSet;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Template;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that nothing waits for a pod that a scale-down has removed, and that a pod which can return is awaited. */
class RemovedPodsTest {
    /** Each pod has its own worker. cache-5 is the replica of cache-2. */
    private static final Topology APART = Topology.of(3, 1, 0);

    /** These seconds are half the time for which the operator waits for a replica that may return. */
    private static final int SOON = 60;

    private final Map<String, UpdatePlan> plans = new HashMap<>();
    private SimulatedNamespace namespace;
    private WatchedCluster cache;

    private void create(Topology topology, Timing timing) {
        namespace = new SimulatedNamespace(List.of(topology), Flavour.VALKEY_9, timing);
        cache = namespace.cluster("cache");
        scale("cache", 0, topology.pods().size());
        namespace.pods.describeBy(pod -> pod, set -> Optional.ofNullable(plans.get(set)));
    }

    private void scale(String set, int first, int replicas) {
        plans.put(set, new UpdatePlan("v1", true, 0, first, replicas));
    }

    private void remove(String pod) {
        cache.disturb();
        namespace.pods.delete(pod);
    }

    private void scaleDown(String pod) {
        scale("cache", 0, UpdatePlan.ordinal(pod).orElseThrow());
        namespace.scaledDown.add(pod);
        remove(pod);
    }

    private void drain(String worker) {
        namespace.start(new Activities(namespace).drain(worker));
    }

    private void assertSlotsLeaveSoon(String pod) {
        namespace.within(SOON, pod + " has no slots", () -> !cache.ownsSlots(pod));
    }

    private void assertWaitsForReplica(String pod) {
        namespace.seconds(SOON);
        assertEquals(
                "False WaitingForReplica", namespace.world.ready(namespace.pods.machineOf(pod)), namespace::toString);
        assertFalse(cache.slotsMoved());
    }

    private void maintain(String name, String pod) {
        namespace.kubernetes.apply(name, pod, spec -> {});
        namespace.within(SOON, "the release of " + pod, () -> namespace.isReleased(name));
    }

    private void assertEndsSoon(String name) {
        namespace.kubernetes.delete(name);
        namespace.within(SOON, "the end", () -> namespace.kubernetes.names().isEmpty());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_upgrade_that_scales_down_and_changes_the_template_does_not_wait_for_the_removed_replica(boolean restart) {
        create(APART, Timing.PROMPT);
        SimulatedStatefulSets sets = new SimulatedStatefulSets(namespace);
        StatefulSet set = sets.add(cache, Template.PLAIN);
        cache.disturb();
        set.scaleDown();
        set.apply(Template.PLAIN.next(Optional.empty(), false));

        namespace.within(
                120, "the turn of cache-2", () -> namespace.takeRefusals().containsKey("cache-2"));
        if (restart) {
            namespace.operators.kill(0);
        }
        namespace.within(30, "cache-2 has no slots", () -> !cache.ownsSlots("cache-2"));

        namespace.within(
                300,
                "the update",
                () -> set.isComplete() && namespace.kubernetes.names().isEmpty());
        assertTrue(cache.ownsSlots("cache-2"));
        assertEquals(0, cache.servers.keysWithLostWrites());
    }

    @Test
    void a_drain_does_not_wait_for_a_removed_replica() {
        create(APART, Timing.PROMPT);
        scaleDown("cache-5");
        drain("worker-2");
        assertSlotsLeaveSoon("cache-2");
    }

    @Test
    void a_drain_does_not_wait_for_a_replica_that_is_still_terminating_after_its_scale_down() {
        create(APART, Timing.PROMPT);
        scale("cache", 0, 5);
        namespace.pods.terminating("cache-5");
        drain("worker-2");
        assertSlotsLeaveSoon("cache-2");
    }

    @Test
    void a_drain_does_not_wait_for_a_replica_below_the_first_ordinal() {
        create(APART, Timing.PROMPT);
        cache.disturb();
        cache.servers.personFailsOver("cache-3");
        namespace.seconds(20);
        scale("cache", 1, 5);
        remove("cache-0");
        drain("worker-3");
        assertSlotsLeaveSoon("cache-3");
    }

    @Test
    void a_drain_waits_for_a_replica_whose_pod_the_stateful_set_has_yet_to_create() {
        create(APART, Timing.PROMPT);
        remove("cache-5");
        drain("worker-2");
        assertWaitsForReplica("cache-2");
    }

    @Test
    void a_drain_waits_for_the_replica_again_after_a_scale_up() {
        create(APART, Timing.PROMPT);
        scaleDown("cache-5");
        namespace.seconds(20);
        scale("cache", 0, 6);
        namespace.scaledDown.clear();
        drain("worker-2");
        assertWaitsForReplica("cache-2");

        namespace.pods.recreate("cache-5");
        assertSlotsLeaveSoon("cache-2");
        assertFalse(cache.slotsMoved());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_drain_does_not_wait_for_the_replica_of_a_stateful_set_that_is_deleted_or_scaled_to_zero(boolean deleted) {
        create(APART, Timing.PROMPT);
        namespace.pods.ownStatefulSet("cache-5");
        scale("cache", 0, 5);
        if (!deleted) {
            scale("other", 0, 0);
        }
        namespace.kubernetes.watchStatefulSets(plans.keySet());
        remove("cache-5");
        drain("worker-2");
        assertSlotsLeaveSoon("cache-2");
    }

    @Test
    void a_drain_waits_while_another_stateful_set_of_the_cluster_lacks_its_only_pod() {
        create(APART, Timing.PROMPT);
        cache.pods().forEach(pod -> {
            int ordinal = UpdatePlan.ordinal(pod).orElseThrow();
            namespace.pods.inStatefulSet(pod, "server" + ordinal);
            scale("server" + ordinal, ordinal, 1);
        });
        namespace.kubernetes.watchStatefulSets(plans.keySet());
        remove("cache-5");
        drain("worker-2");
        assertWaitsForReplica("cache-2");

        plans.remove("server5");
        namespace.kubernetes.watchStatefulSets(Set.copyOf(plans.keySet()));
        namespace.within(30, "cache-2 has no slots", () -> !cache.ownsSlots("cache-2"));
    }

    @Test
    void a_manual_maintenance_does_not_wait_for_a_replica_that_was_removed_during_its_own_maintenance() {
        create(APART, Timing.PROMPT);
        maintain("replica", "cache-5");
        scaleDown("cache-5");
        namespace.seconds(20);
        namespace.kubernetes.apply("primary", "cache-2", spec -> {});
        namespace.seconds(20);
        assertFalse(namespace.world.message("primary").contains("needs its replica"), namespace::toString);

        namespace.kubernetes.delete("replica");
        assertSlotsLeaveSoon("cache-2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_maintenance_of_a_removed_pod_ends(boolean forgotten) {
        create(APART, Timing.PROMPT);
        maintain("patch", "cache-5");
        if (forgotten) {
            cache.disturb();
            cache.servers.personDeletesNode("cache-5");
        }
        scaleDown("cache-5");
        assertEndsSoon("patch");
    }

    @Test
    void the_maintenance_of_a_pod_that_its_stateful_set_keeps_does_not_end_without_it() {
        create(APART, Timing.PROMPT);
        maintain("patch", "cache-5");
        remove("cache-5");
        namespace.kubernetes.delete("patch");
        namespace.seconds(SOON);
        assertEquals("False PodNotFound", namespace.world.ready("patch"));
    }

    @Test
    void the_end_of_a_maintenance_does_not_wait_for_a_removed_spare() {
        create(Topology.of(3, 1, 1), Timing.PROMPT);
        maintain("patch", "cache-3");
        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-6"));
        scaleDown("cache-6");
        assertEndsSoon("patch");
        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void the_verdict_asks_for_a_new_replica_and_not_for_the_return_of_the_removed_one() {
        create(APART, Timing.PROMPT);
        scaleDown("cache-5");
        namespace.seconds(20);
        ProtectionReports reports = new ProtectionReports(namespace).monitor(true);
        namespace.within(SOON, "the verdict", () -> !reports.names().isEmpty());
        assertEquals("False ShardOnOneWorker", reports.verdict("cache", "Resilient"));
        assertEquals("True AllWorkersDrainable", reports.verdict("cache", "Drainable"));
    }

    @Test
    void a_swap_of_replicas_ends_when_the_moving_replica_is_removed() {
        create(SimulatedNamespace.pairs(2, 3, 0, 0, 1, 1), new Timing(1, 1, 15, 4, 10));
        ProtectionReports reports = new ProtectionReports(namespace).inEachProcess();
        reports.placement.put("cache", "repair");
        namespace.within(
                SOON,
                "cache-4 has moved",
                () -> cache.servers.primaryOf("cache-4").equals(Optional.of("cache-2")));
        scaleDown("cache-5");
        scaleDown("cache-4");
        namespace.within(
                30, "the swap ends", () -> reports.record("cache").change().isEmpty());
        assertEquals(List.of(), cache.servers.changedSettings("cache-3"));
    }
}
