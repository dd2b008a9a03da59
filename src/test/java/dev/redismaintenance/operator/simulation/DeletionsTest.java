package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.Disturbances;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A deletion or a resize gets the release decision of an eviction. The primary {@code cache-0} has the replica
 * {@code cache-3}.
 */
class DeletionsTest {

    private static final Disruption.Kind DELETION = Disruption.Kind.DELETION;

    private SimulatedNamespace namespace;
    private WatchedCluster cluster;
    private SimulatedStatefulSets workloads;

    DeletionsTest() {
        start(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0), Flavour.VALKEY_9, Timing.PROMPT);
    }

    private void start(Topology topology, Flavour flavour, Timing timing) {
        namespace = new SimulatedNamespace(List.of(topology), flavour, timing);
        cluster = namespace.cluster("cache");
        cluster.servers.replaceLostPrimaries();
        cluster.pods().forEach(pod -> cluster.servers.configure(pod, Setting.APPEND_ONLY, "yes"));
        workloads = new SimulatedStatefulSets(namespace);
        workloads.add(cluster, SimulatedStatefulSets.Template.PLAIN);
        namespace.seconds(2);
    }

    private void withoutReplicas() {
        start(Topology.of(3, 0, 0), Flavour.VALKEY_9, Timing.PROMPT);
    }

    private void volumes(boolean exist) {
        if (!exist) {
            cluster.pods().forEach(namespace.pods::withoutVolume);
        }
    }

    private DelayedCall finish(DelayedCall call) {
        while (!call.act()) {
            namespace.second();
        }
        return call;
    }

    private DelayedCall call(String pod, Disruption.Kind kind) {
        return finish(new DelayedCall(namespace, pod, kind));
    }

    private void assertReleased(String pod, DelayedCall call) {
        assertEquals(AdmissionResponse.allowed(), call.response(), namespace::toString);
        assertFalse(call.hasFailed());
        assertFalse(cluster.ownsSlots(pod));
    }

    /** The simulation fails the test if the cluster still needs the pod. */
    private DelayedCall delete(String pod) {
        DelayedCall call = call(pod, DELETION);
        assertReleased(pod, call);
        namespace.delete(pod);
        return call;
    }

    private String refusal(String pod) {
        DelayedCall call = call(pod, DELETION);
        assertEquals(1, call.calls(), "the client was told to repeat its request");
        String refusal = call.response().refusal().orElseThrow();
        assertFalse(refusal.contains("--force"), refusal);
        return refusal;
    }

    @Test
    void a_call_that_only_checks_holds_a_primary_and_starts_no_maintenance() {
        String primary = cluster.topology.shards().getFirst().getFirst();

        assertTrue(finish(DelayedCall.checkOnly(namespace, primary))
                .response()
                .refusal()
                .isPresent());

        assertTrue(namespace.kubernetes.names().isEmpty());
        assertTrue(cluster.ownsSlots(primary));
    }

    private void awaitRestore() {
        namespace.within(
                300, "the maintenances end", () -> namespace.kubernetes.names().isEmpty());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
        cluster.topology.shards().forEach(shard -> {
            assertTrue(cluster.ownsSlots(shard.get(0)), cluster.servers::placement);
            shard.stream().skip(1).forEach(replica -> assertTrue(cluster.servers.inSync(replica), replica));
        });
        assertEquals(0, cluster.servers.keysWithLostWrites());
        assertFalse(cluster.slotsMoved());
    }

    @ParameterizedTest
    @CsvSource({"cache-0, false", "cache-0, true", "cache-3, false", "cache-3, true"})
    void a_deleted_member_passes_in_its_first_call_and_its_successor_gets_its_role(String pod, boolean volume) {
        volumes(volume);

        assertEquals(1, delete(pod).calls());

        awaitRestore();
    }

    @ParameterizedTest
    @CsvSource({"cache-0, cache-3, false", "cache-3, cache-0, false", "cache-0, cache-3, true", "cache-3, cache-0, true"
    })
    void the_second_pod_of_a_shard_waits_until_the_first_is_in_sync_again(String first, String second, boolean volume) {
        volumes(volume);
        namespace.pods.scheduler().startsIn(first, 20);

        delete(first);

        assertTrue(delete(second).calls() > 1);
        awaitRestore();
    }

    @Test
    void a_primary_waits_for_the_copy_of_a_replica_whose_pod_is_ready_already() {
        start(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0), Flavour.VALKEY_9, new Timing(0, 1, 40, 4, 10));
        volumes(false);
        delete("cache-3");
        namespace.within(
                30,
                "the copy",
                () -> cluster.servers.primaryOf("cache-3").isPresent() && cluster.servers.up("cache-3"));

        assertTrue(delete("cache-0").calls() > 1);

        awaitRestore();
    }

    @ParameterizedTest
    @CsvSource({"VALKEY_9, false", "VALKEY_9, true", "REDIS_7, false", "REDIS_7, true"})
    void the_deletion_of_all_pods_in_turn_restarts_them_without_a_loss(Flavour flavour, boolean volume) {
        start(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0), flavour, Timing.SLOW);
        volumes(volume);

        cluster.pods().forEach(this::delete);

        awaitRestore();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_deletion_of_all_pods_at_once_never_stops_both_copies_of_a_shard(boolean volume) {
        volumes(volume);
        namespace.operators.replicas(2);
        for (String pod : cluster.pods()) {
            DelayedCall call = new DelayedCall(namespace, pod, DELETION);
            // The API server deletes the pod two seconds after the answer, so its cached state shows nothing meanwhile.
            namespace.start(call.then(Activity.pause(2)).then(Activity.once(() -> {
                assertReleased(pod, call);
                namespace.delete(pod);
            })));
        }

        namespace.within(100, "the deletions", () -> cluster.pods().stream().allMatch(namespace::wasEvicted));

        awaitRestore();
    }

    @Test
    void a_restarted_replica_learns_its_new_address_before_it_takes_over() {
        namespace.delete("cache-3");
        namespace.seconds(15);

        delete("cache-0");

        List<String> commands =
                cluster.servers.changes().stream().map(Call::what).toList();
        assertEquals(List.of("meet", "failover"), commands.stream().distinct().toList());
    }

    @Test
    void a_resized_primary_hands_over_and_gets_its_role_back_after_its_restart() {
        assertReleased("cache-0", call("cache-0", Disruption.Kind.RESIZE));
        namespace.seconds(20);
        assertFalse(cluster.ownsSlots("cache-0"));
        workloads.restart("cache-0");

        awaitRestore();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_pod_stays_a_replica_until_its_deferred_resize_is_carried_out_or_taken_back(boolean carriedOut) {
        assertReleased("cache-0", call("cache-0", Disruption.Kind.RESIZE));
        workloads.deferResize("cache-0", true);
        namespace.seconds(200);
        assertFalse(cluster.ownsSlots("cache-0"));

        workloads.deferResize("cache-0", false);
        if (carriedOut) {
            workloads.restart("cache-0");
        }

        awaitRestore();
    }

    @Test
    void a_deferred_resize_keeps_no_eviction_of_another_shard_waiting() {
        assertReleased("cache-0", call("cache-0", Disruption.Kind.RESIZE));
        workloads.deferResize("cache-0", true);
        namespace.seconds(70);

        namespace.within(30, "the eviction", () -> namespace.stop("cache-2", Disruption.Kind.EVICTION));

        assertFalse(cluster.ownsSlots("cache-0"));
    }

    @Test
    void a_primary_that_was_not_stopped_after_all_gets_its_role_back() {
        assertReleased("cache-0", call("cache-0", DELETION));
        namespace.seconds((int) DeletionRequest.LIFETIME.toSeconds() - DelayedCall.PATIENCE);
        assertFalse(cluster.ownsSlots("cache-0"));

        awaitRestore();
    }

    @Test
    void a_last_copy_without_a_volume_is_refused_until_a_person_labels_it() {
        withoutReplicas();
        volumes(false);

        String refusal = refusal("cache-0");

        assertTrue(refusal.contains("Evict the pod") && refusal.contains("drainable=true"), refusal);
        assertEquals(List.of(), namespace.kubernetes.names());
        namespace.pods.label("cache-0", true);
        assertEquals(0, call("cache-0", DELETION).waited());
        assertEquals(AdmissionResponse.allowed(), call("cache-0", DELETION).response());
    }

    @Test
    void last_copies_on_volumes_pass_with_a_warning_one_after_the_other() {
        withoutReplicas();
        namespace.checkWith(() -> {});
        namespace.pods.scheduler().gracePeriod(1);
        cluster.pods().forEach(pod -> namespace.pods.scheduler().startsIn(pod, 20));

        for (String pod : cluster.pods()) {
            assertTrue(call(pod, DELETION).warning().orElseThrow().contains("last copy"));
            namespace.delete(pod);
        }

        awaitRestore();
        assertTrue(cluster.servers.agreed());
    }

    @ParameterizedTest
    @CsvSource({"dir, /tmp", "dir, /data2", "appendonly, no"})
    void a_volume_does_not_count_unless_the_server_saves_its_keys_there(String setting, String value) {
        withoutReplicas();
        cluster.servers.configure("cache-0", setting, value);

        assertTrue(refusal("cache-0").contains("Evict the pod"));
    }

    @ParameterizedTest
    @CsvSource({
        "3600 1, default, may be killed before it has saved",
        "'', save, may be killed before it has saved",
        "3600 1, nosave, does not save its keys",
        "'', default, does not save its keys"
    })
    void a_save_at_the_end_of_the_server_is_not_trusted(String points, String atSigterm, String cause) {
        withoutReplicas();
        cluster.servers.configure("cache-0", Setting.APPEND_ONLY, "no");
        cluster.servers.configure("cache-0", Setting.SAVE, points);
        cluster.servers.configure("cache-0", Setting.SHUTDOWN_ON_SIGTERM, atSigterm);

        assertTrue(refusal("cache-0").contains(cause));
    }

    @Test
    void a_host_path_does_not_count_because_the_successor_may_start_on_another_worker() {
        withoutReplicas();
        namespace.pods.onHostPath("cache-0");

        assertTrue(refusal("cache-0").contains("hostPath"));
    }

    @Test
    void a_volume_does_not_count_for_keys_in_slots_that_the_node_does_not_own() {
        start(Topology.of(3, 0, 1), Flavour.VALKEY_9, Timing.PROMPT);
        cluster.servers.personWrites("cache-3", 1);

        assertTrue(refusal("cache-3").contains("slots that it does not own"));
    }

    @Test
    void a_volume_does_not_count_after_a_failed_save() {
        withoutReplicas();
        cluster.servers.failSave("cache-0");

        assertTrue(refusal("cache-0").contains("failed to save"));
    }

    @Test
    void a_volume_whose_claim_is_being_deleted_counts_only_for_a_resize() {
        withoutReplicas();
        namespace.kubernetes.deleteClaim("data-cache-0");

        assertTrue(refusal("cache-0").contains("claim is being deleted"));
        assertTrue(call("cache-0", Disruption.Kind.RESIZE).warning().isPresent());
    }

    @Test
    void a_primary_whose_replica_cannot_replicate_is_refused_without_a_volume() {
        volumes(false);
        cluster.servers.cutLink("cache-3", true);
        namespace.seconds(2);

        assertTrue(refusal("cache-0").contains("no replica can take over"));
    }

    @Test
    void a_primary_whose_replica_crashes_passes_with_a_warning_if_it_has_a_volume() {
        workloads.crash("cache-3", SimulatedStatefulSets.Crash.CONTAINER_ENDS);
        namespace.seconds(10);

        assertTrue(call("cache-0", DELETION).warning().orElseThrow().contains("without a handover"));
    }

    @Test
    void a_primary_whose_failover_is_forbidden_is_refused_without_a_volume() {
        volumes(false);
        cluster.servers.deny("cache-3", "cluster|failover");

        assertTrue(refusal("cache-0").contains("Evict the pod"));
        assertTrue(cluster.ownsSlots("cache-0"));
    }

    @Test
    void a_replica_waits_for_its_election_after_its_primary_has_crashed() {
        volumes(false);
        workloads.crash("cache-0", SimulatedStatefulSets.Crash.CONTAINER_RESTARTS);

        assertTrue(call("cache-3", DELETION).response().refusal().isPresent());
        assertTrue(cluster.ownsSlots("cache-3"));
    }

    @Test
    void a_server_that_cannot_be_read_passes_only_if_it_is_known_as_a_replica() {
        List.of("cache-0", "cache-4")
                .forEach(pod -> cluster.servers.trouble(pod, ServerException.Kind.AuthenticationFailed, "WRONGPASS"));

        assertTrue(refusal("cache-0").contains("cannot read its server"));
        assertEquals(Optional.empty(), call("cache-4", DELETION).response().refusal());
    }

    @Test
    void a_primary_that_only_the_operator_cannot_reach_is_held() {
        cluster.servers.trouble("cache-0", ServerException.Kind.Unreachable, "no answer");

        assertTrue(call("cache-0", DELETION).isRepeated());
    }

    @Test
    void a_crashing_replica_passes_in_its_first_call_and_its_empty_successor_joins_its_shard() {
        workloads.crash("cache-3", SimulatedStatefulSets.Crash.CONTAINER_ENDS);
        namespace.seconds(10);
        namespace.pods.withoutVolume("cache-3");

        assertEquals(1, delete("cache-3").calls());
        workloads.repair("cache-3");

        awaitRestore();
    }

    private void replaceAfterCrash(List<String> pods) {
        for (String pod : pods) {
            workloads.crash(pod, SimulatedStatefulSets.Crash.CONTAINER_ENDS);
            namespace.seconds(30);
            namespace.pods.withoutVolume(pod);
        }
        for (String pod : pods) {
            assertEquals(1, delete(pod).calls());
            workloads.repair(pod);
        }
        namespace.within(
                300, "the maintenances end", () -> namespace.kubernetes.names().isEmpty());
        namespace.seconds(20);
    }

    @Test
    void the_empty_successor_of_a_failed_and_replaced_primary_joins_its_shard() {
        replaceAfterCrash(List.of("cache-0"));

        assertEquals(Optional.of("cache-3"), cluster.servers.primaryOf("cache-0"));
        assertTrue(cluster.servers.inSync("cache-0"));
    }

    @Test
    void the_empty_successors_of_two_replaced_primaries_give_both_shards_a_replica() {
        replaceAfterCrash(List.of("cache-0", "cache-1"));

        assertEquals(
                List.of("cache-3", "cache-4"),
                Stream.of("cache-0", "cache-1")
                        .flatMap(pod -> cluster.servers.primaryOf(pod).stream())
                        .sorted()
                        .toList());
    }

    @Test
    void the_empty_successor_of_a_crashed_spare_is_a_spare() {
        start(Topology.of(3, 1, 1), Flavour.VALKEY_9, Timing.PROMPT);

        replaceAfterCrash(List.of("cache-6"));

        assertTrue(cluster.servers.isMember("cache-6"));
        assertEquals(Optional.empty(), cluster.servers.primaryOf("cache-6"));
    }

    @Test
    void a_last_copy_whose_server_is_down_passes_in_its_first_call() {
        withoutReplicas();
        workloads.crash("cache-0", SimulatedStatefulSets.Crash.CONTAINER_ENDS);

        DelayedCall call = call("cache-0", DELETION);

        assertEquals(1, call.calls());
        assertTrue(call.warning().orElseThrow().contains("down or hangs"));
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTAINER_RESTARTS", "CONTAINER_STAYS_WITH_DATA", "CONTAINER_ENDS_ON_EMPTY_DIR"})
    void a_crashed_last_copy_in_an_empty_dir_may_restart_in_place_but_is_deleted_only_with_the_label(
            SimulatedStatefulSets.Crash how) {
        withoutReplicas();
        volumes(false);
        workloads.crash("cache-0", how);

        String refusal = refusal("cache-0");

        assertTrue(refusal.contains("Bring a server of the shard back") && refusal.contains("drainable=true"), refusal);
        assertEquals(
                Optional.empty(),
                call("cache-0", Disruption.Kind.RESIZE).response().refusal());
        namespace.pods.label("cache-0", true);
        assertEquals(AdmissionResponse.allowed(), call("cache-0", DELETION).response());
    }

    @Test
    void a_crashed_primary_with_an_empty_dir_passes_once_its_replica_has_taken_over() {
        volumes(false);
        workloads.crash("cache-0", SimulatedStatefulSets.Crash.CONTAINER_RESTARTS);

        assertEquals(Optional.empty(), call("cache-0", DELETION).response().refusal());
        assertTrue(cluster.ownsSlots("cache-3"));
    }

    @Test
    void a_crashed_last_copy_without_any_files_passes() {
        withoutReplicas();
        volumes(false);
        workloads.crash("cache-0", SimulatedStatefulSets.Crash.CONTAINER_ENDS);

        assertEquals(Optional.empty(), call("cache-0", DELETION).response().refusal());
    }

    @Test
    void a_preemption_of_a_last_copy_waits_a_minute_and_passes_before_its_client_gives_up() {
        withoutReplicas();
        volumes(false);
        DelayedCall call = DelayedCall.preemption(namespace, "cache-0");
        namespace.start(call);
        namespace.seconds(4 * DelayedCall.PATIENCE);
        namespace.operators.down(true);
        namespace.operators.down(false);

        namespace.within(60, "the answer", () -> call.warning().isPresent());

        assertTrue(call.waited() >= DeletionRequest.LONGEST_PREEMPTION.toSeconds(), () -> call.waited() + " s");
        assertTrue(call.warning().orElseThrow().contains("cannot wait any longer"));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3, false"})
    void a_preemption_passes_unchecked_only_if_no_check_of_its_call_has_succeeded(int goodSeconds, boolean passes) {
        withoutReplicas();
        volumes(false);
        DelayedCall call = DelayedCall.preemption(namespace, "cache-0");

        for (int second = 0; second < DelayedCall.PATIENCE; second++) {
            namespace.kubernetes.failNamespaceReads(second >= goodSeconds);
            call.act();
            namespace.kubernetes.failNamespaceReads(false);
            namespace.second();
        }

        assertEquals(
                passes,
                call.warning().filter(text -> text.contains("unchecked")).isPresent());
        assertEquals(!passes, call.isRepeated());
    }

    @Test
    void a_primary_waits_while_a_person_holds_the_lease_and_hands_over_afterwards() {
        namespace.start(new Disturbances(namespace).blockMaintenances(30));
        namespace.second();

        assertTrue(delete("cache-0").waited() > 25);

        awaitRestore();
    }

    @Test
    void a_replica_passes_with_a_warning_while_a_person_holds_the_lease() {
        namespace.start(new Disturbances(namespace).blockMaintenances(30));
        namespace.second();

        DelayedCall call = call("cache-3", DELETION);

        assertEquals(1, call.calls());
        assertTrue(call.warning().orElseThrow().contains("could not record"));
    }

    @Test
    void a_primary_hands_over_while_another_shard_is_down() {
        List.of("cache-1", "cache-4").forEach(pod -> workloads.crash(pod, SimulatedStatefulSets.Crash.CONTAINER_ENDS));
        namespace.seconds(20);

        assertReleased("cache-0", call("cache-0", DELETION));
    }

    @Test
    void a_primary_hands_over_to_a_replica_whose_own_maintenance_has_just_begun() {
        namespace.kubernetes.apply("repair", "cache-3", spec -> spec.setEvictHaReplica(false));
        DelayedCall call = new DelayedCall(namespace, "cache-0", DELETION);
        cluster.disturb();
        namespace.within(10, "the label", () -> namespace.pods.closed().contains("cache-3"));

        assertReleased("cache-0", finish(call));
    }

    @Test
    void a_primary_waits_while_its_replica_is_terminating() {
        namespace.pods.terminating("cache-3");

        assertTrue(call("cache-0", DELETION).isRepeated());
        assertEquals(List.of(), cluster.handovers());
    }

    @Test
    void a_primary_is_held_if_no_pass_of_the_operator_runs() {
        DelayedCall call = new DelayedCall(namespace, "cache-0", DELETION);

        while (!call.act()) {
            namespace.second(false);
        }

        assertTrue(call.isRepeated());
    }

    @Test
    void a_deletion_passes_while_the_operator_is_down() {
        namespace.operators.down(true);

        assertTrue(call("cache-0", DELETION).hasFailed());
    }

    @Test
    void a_cluster_without_the_annotation_is_left_alone() {
        namespace.protect(false);

        assertEquals(AdmissionResponse.allowed(), call("cache-0", DELETION).response());
        assertEquals(List.of(), namespace.kubernetes.names());
    }

    @Test
    void two_primaries_that_are_deleted_at_once_both_hand_over_in_their_first_calls() {
        DelayedCall first = new DelayedCall(namespace, "cache-0", DELETION);
        DelayedCall second = new DelayedCall(namespace, "cache-1", DELETION);
        List.of(first, second).forEach(namespace::start);

        namespace.seconds(DelayedCall.PATIENCE);

        assertReleased("cache-0", first);
        assertReleased("cache-1", second);
    }
}
