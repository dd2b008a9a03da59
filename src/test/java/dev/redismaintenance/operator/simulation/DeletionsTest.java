package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deletion or a resize of a primary waits for a failover. The primary {@code cache-0} has the replica {@code cache-3}. */
class DeletionsTest {
    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final WatchedCluster cluster = namespace.cluster("cache");
    private final SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);

    DeletionsTest() {
        workloads.add(cluster, SimulatedStatefulSets.Template.PLAIN);
        namespace.seconds(2);
    }

    private DelayedCall call(String pod, Disruption.Kind kind) {
        DelayedCall call = new DelayedCall(namespace, pod, kind);
        while (!call.act()) {
            namespace.second();
        }
        return call;
    }

    private void awaitRestore() {
        namespace.within(
                120, "the maintenance ends", () -> namespace.kubernetes.names().isEmpty());
        assertTrue(cluster.ownsSlots("cache-0"));
        assertTrue(cluster.servers.inSync("cache-3"));
        assertEquals(0, cluster.servers.keysWithLostWrites());
        assertFalse(cluster.slotsMoved());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_deleted_primary_hands_over_and_gets_its_role_back_with_or_without_a_volume(boolean volume) {
        if (!volume) {
            namespace.pods.withoutVolume("cache-0");
        }

        assertTrue(call("cache-0", Disruption.Kind.DELETION).hasHandedOver());
        namespace.delete("cache-0");

        awaitRestore();
    }

    @Test
    void a_resized_primary_hands_over_and_gets_its_role_back_after_its_restart() {
        assertTrue(call("cache-0", Disruption.Kind.RESIZE).hasHandedOver());
        namespace.seconds(20);
        assertFalse(cluster.ownsSlots("cache-0"));

        workloads.restart("cache-0");

        awaitRestore();
    }

    @Test
    void a_primary_that_was_not_stopped_after_all_gets_its_role_back() {
        assertTrue(call("cache-0", Disruption.Kind.DELETION).hasHandedOver());
        namespace.seconds((int) DeletionRequest.LIFETIME.toSeconds() - DelayedCall.PATIENCE);
        assertFalse(cluster.ownsSlots("cache-0"));

        awaitRestore();
    }

    @Test
    void a_replica_passes_at_once_and_starts_nothing() {
        DelayedCall call = call("cache-3", Disruption.Kind.DELETION);

        assertEquals(0, call.waited());
        assertEquals(AdmissionResponse.allowed(), call.response());
        assertEquals(List.of(), namespace.kubernetes.names());
    }

    @Test
    void a_primary_without_a_replica_in_sync_passes_at_once_with_a_warning() {
        cluster.servers.cutLink("cache-3", true);
        namespace.seconds(2);

        DelayedCall call = call("cache-0", Disruption.Kind.DELETION);

        assertEquals(0, call.waited());
        assertTrue(call.warning().orElseThrow().contains("no replica that stays is in sync"));
        assertEquals(List.of(), namespace.kubernetes.names());
    }

    @Test
    void a_primary_hands_over_while_another_shard_is_down() {
        List.of("cache-1", "cache-4").forEach(pod -> workloads.crash(pod, SimulatedStatefulSets.Crash.CONTAINER_ENDS));
        namespace.seconds(20);

        assertTrue(call("cache-0", Disruption.Kind.DELETION).hasHandedOver());
    }

    @Test
    void a_primary_hands_over_to_a_replica_whose_own_maintenance_has_just_begun() {
        namespace.kubernetes.apply("repair", "cache-3", spec -> spec.setEvictHaReplica(false));
        DelayedCall call = new DelayedCall(namespace, "cache-0", Disruption.Kind.DELETION);
        cluster.disturb();
        namespace.within(10, "the label", () -> namespace.pods.closed().contains("cache-3"));

        while (!call.act()) {
            namespace.second();
        }

        assertTrue(call.hasHandedOver(), () -> call.warning().orElse(""));
    }

    @Test
    void a_primary_does_not_hand_over_to_a_terminating_replica() {
        namespace.pods.terminating("cache-3");

        assertTrue(call("cache-0", Disruption.Kind.DELETION).warning().isPresent());
        assertEquals(List.of(), cluster.handovers());
    }

    @Test
    void a_deletion_passes_with_a_warning_if_no_pass_of_the_operator_runs() {
        DelayedCall call = new DelayedCall(namespace, "cache-0", Disruption.Kind.DELETION);
        while (!call.act()) {
            namespace.second(false);
        }

        assertEquals(Optional.empty(), call.response().refusal());
        assertTrue(call.warning().orElseThrow().contains("has not succeeded in time"));
    }

    @Test
    void a_pod_with_the_label_of_a_person_passes_at_once() {
        namespace.pods.label("cache-0", true);

        DelayedCall call = call("cache-0", Disruption.Kind.DELETION);

        assertEquals(0, call.waited());
        assertEquals(AdmissionResponse.allowed(), call.response());
    }

    @Test
    void a_cluster_without_the_annotation_is_left_alone() {
        namespace.protect(false);

        assertEquals(
                AdmissionResponse.allowed(),
                call("cache-0", Disruption.Kind.DELETION).response());
        assertEquals(List.of(), namespace.kubernetes.names());
    }

    @Test
    void two_primaries_that_are_deleted_at_once_both_hand_over() {
        List<DelayedCall> calls = List.of(
                new DelayedCall(namespace, "cache-0", Disruption.Kind.DELETION),
                new DelayedCall(namespace, "cache-1", Disruption.Kind.DELETION));
        calls.forEach(namespace::start);

        namespace.seconds(DelayedCall.PATIENCE + 1);

        assertTrue(calls.stream().allMatch(DelayedCall::hasHandedOver));
    }
}
