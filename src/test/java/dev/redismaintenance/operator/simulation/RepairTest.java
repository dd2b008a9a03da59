package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.plan.repair.RepairReason;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the operator spreads primaries and replicas over the workers for the annotation {@code placement=repair}.
 * Whole operator processes run against simulated clusters.
 */
class RepairTest {
    /** In each of the first two shards, the primary and its replica share a worker. */
    private static final Topology SWAPPED = SimulatedNamespace.pairs(0, 0, 1, 1, 2, 3);

    private static final Topology CROWDED = SimulatedNamespace.pairs(0, 1, 0, 2, 1, 2);
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
    private static final Timing LONG_COPY = new Timing(1, 1, 15, 4, 10);

    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private ProtectionReports reports;

    private void create(Topology topology, String placement) {
        create(List.of(topology), Flavour.VALKEY_9, placement);
    }

    private void create(List<Topology> topologies, Flavour flavour, String placement) {
        namespace = new SimulatedNamespace(topologies, flavour, LONG_COPY);
        cache = namespace.cluster("cache");
        reports = new ProtectionReports(namespace).inEachProcess();
        namespace.clusters().stream()
                .filter(cluster -> !placement.isEmpty())
                .forEach(cluster -> reports.placement.put(cluster.name, placement));
    }

    private void awaitResilient(int seconds) {
        namespace.within(
                seconds,
                "the cluster is resilient",
                () -> reports.verdict("cache", "Resilient").startsWith("True"));
        namespace.within(
                15,
                "no change is stored",
                () -> reports.record("cache").change().isEmpty());
        assertTrue(hasReplicaInEachShard(), cache.servers::placement);
        cache.pods().forEach(pod -> assertEquals(List.of(), cache.servers.changedSettings(pod)));
    }

    private boolean hasReplicaInEachShard() {
        return cache.pods().stream()
                .filter(cache::ownsSlots)
                .allMatch(primary -> !replicasOf(primary).isEmpty());
    }

    private List<String> replicasOf(String primary) {
        return cache.pods().stream()
                .filter(pod -> cache.servers.primaryOf(pod).equals(Optional.of(primary)))
                .toList();
    }

    private ProtectedClusterStatus.Repair awaitRepair(RepairReason reason) {
        namespace.within(
                120,
                reason.name(),
                () -> reports.names().contains("cache")
                        && Optional.ofNullable(reports.status("cache").repair())
                                .filter(shown -> shown.reason().equals(reason.name()))
                                .isPresent());
        return reports.status("cache").repair();
    }

    private void awaitFirstMove() {
        namespace.within(60, "cache-3 has moved", () -> replicasOf("cache-1").contains("cache-3"));
    }

    private List<String> commands() {
        return cache.servers.changes().stream().map(Call::what).toList();
    }

    private List<String> events(EventReason reason) {
        return namespace.kubernetes.controllerEvents().keySet().stream()
                .filter(event -> event.reason().equals(reason.name()))
                .map(Kubernetes.Event::message)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "keep", "failover"})
    void a_swap_that_the_annotation_does_not_allow_is_only_shown(String placement) {
        create(SWAPPED, placement);

        assertEquals(
                List.of(
                        "Attach cache-3 to the shard of cache-1. Until the next step is done, cache-0 has no replica",
                        "Attach cache-4 to the shard of cache-0"),
                awaitRepair(RepairReason.OnlyReported).steps());
        namespace.seconds(100);
        assertEquals(List.of(), commands());
    }

    @Test
    void a_wrong_value_gets_one_event_and_no_repair() {
        create(CROWDED, "Repair");

        awaitRepair(RepairReason.InvalidPlacement);
        namespace.seconds(100);

        assertEquals(List.of(), commands());
        assertEquals(
                List.of(
                        "InvalidPlacement: The annotation redis-maintenance.dev/placement of cache has the value \"Repair\", so nothing is "
                                + "repaired. Set it to keep, failover or repair"),
                events(EventReason.NotRepaired));
    }

    @Test
    void two_stateful_sets_that_disagree_get_an_event_and_no_repair() {
        create(CROWDED, "repair");
        namespace.pods.ownStatefulSet("cache-5");

        namespace.seconds(100);

        assertEquals(List.of(), commands());
        assertTrue(events(EventReason.NotRepaired).getFirst().contains("is repair for cache and missing for other"));
    }

    @Test
    void a_resilient_cluster_is_never_touched() {
        create(SAMPLE, "repair");

        namespace.seconds(100);

        assertEquals(List.of(), commands());
        assertEquals(
                Optional.empty(), Optional.ofNullable(reports.status("cache").repair()));
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void crowded_primaries_get_one_failover_and_one_event(Flavour flavour) {
        create(List.of(CROWDED), flavour, "failover");

        assertEquals(1, awaitRepair(RepairReason.WaitingForRest).stepsLeft());
        assertEquals(List.of(), commands());
        awaitResilient(60);

        assertEquals(List.of("failover"), commands());
        assertEquals(List.of("Fail over from cache-1 to cache-4"), events(EventReason.RepairStep));
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void in_a_swap_the_second_replica_moves_when_the_first_is_in_sync(Flavour flavour) {
        create(List.of(SWAPPED), flavour, "repair");

        awaitFirstMove();
        namespace.seconds(6);
        assertEquals("Unknown RepairRunning", reports.verdict("cache", "Resilient"));
        namespace.within(30, "cache-4 has moved", () -> replicasOf("cache-0").contains("cache-4"));
        assertTrue(cache.servers.inSync("cache-3"));

        awaitResilient(90);
        assertEquals(2, Collections.frequency(commands(), "replicate"));
    }

    @Test
    void with_a_spare_no_shard_is_ever_without_a_replica() {
        Topology three = SimulatedNamespace.pairs(0, 0, 1, 1, 2, 2);
        create(
                new Topology(three.shards(), List.of("cache-6"), three.machines(), Map.of())
                        .onMachine("worker-0", "cache-6"),
                "repair");
        namespace.start(() -> {
            assertTrue(hasReplicaInEachShard());
            return false;
        });

        namespace.seconds(250);
        assertEquals(List.of(), commands(), "the owner may be about to give the empty node slots");
        awaitResilient(250);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void several_clusters_are_repaired_without_a_repeated_step_by_any_number_of_operator_pods(int operators) {
        create(List.of(SWAPPED, SWAPPED, CROWDED), Flavour.VALKEY_9, "repair");
        namespace.operators.replicas(operators);

        namespace.within(
                150,
                "all are resilient",
                () -> namespace.clusters().stream()
                        .allMatch(cluster ->
                                reports.verdict(cluster.name, "Resilient").startsWith("True")));

        assertEquals(
                List.of(2, 2, 1),
                namespace.clusters().stream()
                        .map(cluster -> cluster.servers.changeCount())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "failover"})
    void the_verdict_follows_a_failover_within_30_seconds(String placement) {
        create(SAMPLE, placement);
        namespace.operators.replicas(2);
        namespace.seconds(47);

        cache.servers.personFailsOver("cache-3");

        namespace.within(
                30,
                "the verdict follows",
                () -> reports.verdict("cache", "Resilient").equals("False MajorityOnOneWorker"));
    }

    @Test
    void a_primary_that_fails_and_returns_gets_its_role_back_after_a_rest() {
        create(SAMPLE, "failover");
        namespace.seconds(10);
        namespace.start(new Activities(namespace).crash(cache, "cache-0", 60));

        namespace.seconds(75);
        assertEquals(List.of(), commands());
        awaitResilient(60);
        assertTrue(cache.ownsSlots("cache-0"));
    }

    @Test
    void a_failover_that_is_undone_twice_stops_the_repair_until_the_annotation_was_keep() {
        create(CROWDED, "failover");
        for (int undone = 0; undone < 2; undone++) {
            namespace.within(90, "the failover", () -> cache.ownsSlots("cache-4"));
            namespace.seconds(40);
            cache.servers.personFailsOver("cache-1");
            namespace.seconds(5);
        }

        awaitRepair(RepairReason.StepUndone);
        namespace.seconds(200);
        assertEquals(List.of("failover", "failover"), commands());
        assertEquals(1, events(EventReason.NotRepaired).size());

        reports.placement.put("cache", "keep");
        namespace.seconds(10);
        reports.placement.put("cache", "failover");
        awaitResilient(90);
    }

    @ParameterizedTest
    @CsvSource({"worker-0, VALKEY_9", "worker-1, VALKEY_9", "worker-2, REDIS_8", "worker-0, REDIS_7"})
    void a_drain_during_a_swap_goes_first_and_finds_a_replica_in_each_shard(String worker, Flavour flavour) {
        create(List.of(SWAPPED), flavour, "repair");
        awaitFirstMove();

        namespace.start(new Activities(namespace).reboot(worker, 5));
        namespace.within(3, "each shard has a replica", this::hasReplicaInEachShard);
        namespace.finishActivities(200);

        awaitResilient(400);
        assertFalse(cache.slotsMoved());
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep", "opt-out", "crash"})
    void a_swap_that_cannot_go_on_returns_its_first_replica(String cause) {
        create(SWAPPED, "repair");
        awaitFirstMove();

        switch (cause) {
            case "keep" -> reports.placement.put("cache", "keep");
            case "opt-out" -> reports.notAnnotated.add("cache");
            default -> cache.fail("cache-4");
        }

        namespace.within(8, "cache-3 is back", () -> replicasOf("cache-0").equals(List.of("cache-3")));
    }

    @Test
    void a_copy_that_never_ends_is_given_up_and_tried_only_once_more() {
        create(SWAPPED, "repair");
        namespace.start(() -> {
            cache.servers.cutLink("cache-3", replicasOf("cache-1").contains("cache-3"));
            return false;
        });

        namespace.seconds(450);

        awaitRepair(RepairReason.StepUndone);
        assertEquals(List.of("cache-3"), replicasOf("cache-0"));
        assertEquals(4, commands().size());
    }

    /**
     * Each run kills the operator just after one write, which is either a stored record of the repair or a command to a
     * server.
     */
    @Test
    void an_operator_that_is_killed_around_any_write_of_a_swap_leaves_no_shard_without_a_replica() {
        CallCounter undisturbed = new CallCounter(0);
        create(List.of(SWAPPED), Flavour.REDIS_8, "repair");
        namespace.lives(() -> undisturbed);
        awaitResilient(150);
        List<String> calls = undisturbed.calls();
        List<Integer> writes = IntStream.range(0, calls.size())
                .filter(call -> calls.get(call).matches("recordRepair|replicate .*|set .*"))
                .boxed()
                .toList();
        assertEquals(10, writes.size());

        for (int write : writes) {
            create(List.of(SWAPPED), Flavour.REDIS_8, "repair");
            Deque<Integer> lives = new ArrayDeque<>(List.of(write + 1));
            namespace.lives(() -> new CallCounter(lives.isEmpty() ? 0 : lives.remove()));

            awaitResilient(200);
        }
    }

    @Test
    void a_swap_ends_after_a_long_outage_of_the_operator() {
        create(SWAPPED, "repair");
        awaitFirstMove();

        namespace.operators.down(true);
        namespace.seconds(400);
        namespace.operators.down(false);

        awaitResilient(60);
        assertEquals(List.of("replicate", "replicate"), commands());
    }

    @Test
    void a_replica_whose_reset_was_interrupted_gets_its_shard() throws ServerException {
        create(List.of(SWAPPED), Flavour.REDIS_8, "repair");
        awaitFirstMove();

        cache.servers.letGo(new Endpoint(cache.servers.ip("cache-3"), 6379, ConnectionSettings.PLAIN));

        awaitResilient(150);
    }

    @Test
    void beside_another_operator_no_replica_changes_its_shard() {
        create(SWAPPED, "repair");
        namespace.kubernetes.managedBy(new ManagingOperator("ValkeyCluster cache", Optional.empty()));

        assertTrue(awaitRepair(RepairReason.NoStepHelps).message().contains("ValkeyCluster cache"));
        namespace.seconds(100);
        assertEquals(List.of(), commands());
    }

    @Test
    void a_swap_whose_second_command_is_denied_does_not_begin() {
        create(SWAPPED, "repair");
        cache.servers.deny("cache-4", "cluster|replicate");

        assertTrue(awaitRepair(RepairReason.StepRefused).message().contains("lacks +cluster|replicate on cache-4"));
        namespace.seconds(100);
        assertEquals(List.of(), commands());
    }

    @Test
    void the_repair_waits_for_the_end_of_a_persons_maintenance() {
        create(SWAPPED, "repair");
        namespace.start(new Activities(namespace).maintain("worker-3", false, 100));

        namespace.finishActivities(200);

        assertEquals(List.of(), events(EventReason.RepairStep));
        awaitResilient(150);
    }

    @Test
    void thirty_pods_in_three_zones_with_the_worst_placement_become_resilient() {
        create(
                SimulatedNamespace.pairs(
                        IntStream.range(0, 30).map(pod -> pod / 10).toArray()),
                "repair");
        IntStream.range(0, 3).forEach(worker -> namespace.pods.zone("worker-" + worker, "zone-" + worker));

        awaitResilient(500);

        assertEquals(16, Collections.frequency(commands(), "replicate"));
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void a_spare_beside_a_primary_without_a_replica_frees_a_replica_of_another_shard(Flavour flavour) {
        create(
                List.of(Topology.of(List.of(0, 1, 1), 1)
                        .onMachine("worker-0", "cache-0", "cache-5")
                        .onMachine("worker-1", "cache-1", "cache-4")
                        .onMachine("worker-2", "cache-2", "cache-3")),
                flavour,
                "repair");
        namespace.within(
                400,
                "the spare has a shard",
                () -> cache.servers.primaryOf("cache-5").isPresent());

        List<String> replicas = replicasOf(cache.servers.primaryOf("cache-5").orElseThrow());
        assertEquals(2, replicas.size());
        replicas.forEach(
                pod -> assertEquals(1, cache.servers.changedSettings(pod).size(), pod));
        awaitResilient(100);
    }

    @Test
    void no_replica_leaves_a_primary_whose_deletion_the_cache_has_not_seen() {
        create(SWAPPED, "repair");
        namespace.within(60, "the rest has begun", () -> reports.names().contains("cache"));
        namespace.seconds(15);
        namespace.operators.get(0).lag(20);
        namespace.pods.terminating("cache-0");
        namespace.seconds(15);

        assertEquals(List.of(), events(EventReason.RepairStep));
    }

    @Test
    void a_hundred_pods_in_three_zones_get_a_complete_plan() {
        create(
                SimulatedNamespace.pairs(
                        IntStream.range(0, 100).map(pod -> pod / 2 % 3).toArray()),
                "keep");
        IntStream.range(0, 3).forEach(worker -> namespace.pods.zone("worker-" + worker, "zone-" + worker));

        ProtectedClusterStatus.Repair shown = awaitRepair(RepairReason.OnlyReported);

        assertEquals(50, shown.stepsLeft());
        assertEquals(10, shown.steps().size());
    }

    @Test
    void the_sharded_subscribers_of_a_primary_are_closed_after_its_failover_and_no_others() {
        create(CROWDED, "failover");
        List.of("cache-0", "cache-1").forEach(cache.servers::subscribe);

        awaitResilient(60);

        assertEquals(
                List.of("cache-0"),
                cache.pods().stream().filter(cache.servers::hasSubscriber).toList());
        assertEquals(1, events(EventReason.SubscribersClosed).size());
    }

    /**
     * The gossip is very slow here. The operator therefore checks the cluster while most nodes still see the former
     * primary as an empty primary.
     */
    @Test
    void a_failover_that_not_all_nodes_know_yet_gets_no_warning_about_a_lost_replica() {
        namespace = new SimulatedNamespace(List.of(CROWDED), Flavour.REDIS_8, new Timing(20, 1, 1, 60, 10));
        reports = new ProtectionReports(namespace).inEachProcess();
        namespace.seconds(30);

        namespace.cluster("cache").servers.personFailsOver("cache-4");
        namespace.within(
                150,
                "the cluster is resilient",
                () -> reports.verdict("cache", "Resilient").startsWith("True"));

        assertEquals(
                List.of("MajorityOnOneWorker"),
                events(EventReason.NotResilient).stream()
                        .map(text -> text.split(":")[0])
                        .toList());
    }
}
