package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what a ProtectedCluster reports about PodDisruptionBudgets, and about the failures that the cluster survives.
 */
class VerdictsTest {
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
    private static final String DRAINABLE = "Drainable";
    private static final String RESILIENT = "Resilient";
    private static final int NEXT_CHECK = 40;

    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private ProtectionReports reports;

    private void create(Topology topology) {
        namespace = new SimulatedNamespace(topology);
        cache = namespace.cluster("cache");
        namespace.seconds(5);
    }

    private String await(String type, String verdict) {
        reports = reports == null ? new ProtectionReports(namespace).monitor(true) : reports;
        namespace.within(
                NEXT_CHECK, verdict, () -> reports.verdict("cache", type).equals(verdict));
        return reports.condition("cache", type).message();
    }

    private void addBudget(String name, int maxUnavailable, boolean localVolumes) {
        namespace.pods.scheduler().addBudget(name, cache.topology.pods(), maxUnavailable);
        cache.topology.pods().stream()
                .filter(pod -> localVolumes)
                .forEach(pod -> namespace.pods.scheduler().bind(pod, namespace.pods.machineOf(pod)));
    }

    private void drain(String worker) {
        namespace.start(new Activities(namespace).drain(worker));
        namespace.within(120, "the worker is empty", () -> namespace.on(worker).isEmpty());
    }

    @Test
    void a_budget_of_one_pod_is_enough_for_pods_that_can_start_elsewhere() {
        create(SAMPLE);
        addBudget("cache", 1, false);

        await(DRAINABLE, "True AllWorkersDrainable");
        drain("worker-0");
    }

    @Test
    void with_local_volumes_the_verdict_and_the_waiting_drain_name_the_value_that_lets_it_end() {
        create(SAMPLE);
        addBudget("cache", 1, true);
        String command =
                "kubectl patch pdb cache -n cache --type=merge -p '{\"spec\":{\"minAvailable\":null,\"maxUnavailable\":2}}'";

        assertTrue(await(DRAINABLE, "False BudgetTooSmall").endsWith(command));
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.within(
                60,
                "the status names the budget",
                () -> namespace
                        .condition("worker-0", ConditionType.Ready)
                        .filter(ready -> ready.getMessage().endsWith(command))
                        .isPresent());
        assertEquals(1, namespace.on("worker-0").size());

        namespace.pods.scheduler().changeBudget("cache", 2);
        namespace.within(
                20, "the worker is empty", () -> namespace.on("worker-0").isEmpty());
    }

    @Test
    void two_budgets_on_one_pod_are_named_whatever_they_allow() {
        create(SAMPLE);
        addBudget("cache", 6, false);
        addBudget("all", 6, false);

        assertTrue(await(DRAINABLE, "False BudgetsOverlap").endsWith("kubectl delete pdb all -n cache"));

        namespace.pods.scheduler().removeBudget("all");
        await(DRAINABLE, "True AllWorkersDrainable");
    }

    @Test
    void a_budget_that_stops_a_migration_is_named_instead_of_the_local_volumes() {
        create(SimulatedNamespace.pairs(0, 0, 1, 1, 2, 2));
        addBudget("cache", 1, true);
        addBudget("all", 1, true);

        assertTrue(await(DRAINABLE, "False BudgetsOverlap").endsWith("kubectl delete pdb all -n cache"));
        namespace.pods.scheduler().removeBudget("all");
        await(DRAINABLE, "False BudgetTooSmall");

        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.within(
                60,
                "the status names the budget",
                () -> namespace
                        .condition("worker-0", ConditionType.Ready)
                        .filter(ready -> ready.getMessage().contains("Set maxUnavailable to 2"))
                        .isPresent());
        namespace.pods.scheduler().changeBudget("cache", 2);
        namespace.within(
                120, "the worker is empty", () -> namespace.on("worker-0").isEmpty());
    }

    @Test
    void a_cluster_whose_replicas_have_no_copy_yet_gets_no_false_verdict() {
        create(SAMPLE);
        cache.topology.shards().forEach(shard -> cache.servers.cutLink(shard.get(1), true));

        await(RESILIENT, "Unknown CopyMissing");
        assertNotEquals(
                ConditionStatus.False, reports.condition("cache", DRAINABLE).status());
        cache.topology.shards().forEach(shard -> cache.servers.cutLink(shard.get(1), false));

        await(RESILIENT, "True SurvivesWorker");
        await(DRAINABLE, "True AllWorkersDrainable");
        assertEquals(Map.of(), namespace.kubernetes.controllerEvents());
    }

    @Test
    void a_replica_that_stays_down_ends_the_resilience() {
        create(SAMPLE);
        cache.fail("cache-4");
        namespace.seconds(30);

        await(RESILIENT, "Unknown CopyMissing");
        assertTrue(await(RESILIENT, "False CopyMissing").contains("cache-4"));
    }

    @Test
    void two_primaries_on_a_worker_are_repaired_by_one_failover_that_the_operator_does_not_make() {
        create(SimulatedNamespace.pairs(0, 1, 0, 2, 1, 2));

        String message = await(RESILIENT, "False MajorityOnOneWorker");

        assertTrue(message.startsWith("Worker worker-0 has 2 of 3 primaries (cache-0, cache-1)"), message);
        assertEquals(List.of("kubectl exec cache-4"), execs(message));
        assertTrue(message.endsWith("CLUSTER FAILOVER'"), message);
        assertEquals(List.of(), cache.servers.changes());
        namespace.second();
        assertTrue(reports.samples.contains(
                Sample.of(Metric.CLUSTER_RESILIENT, 0, "cache", "cache", "MajorityOnOneWorker")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"user", "module", "disk"})
    void no_failover_is_advised_to_a_replica_that_could_not_serve_its_shard(String lack) {
        create(SimulatedNamespace.pairs(0, 1, 0, 2, 1, 0));
        namespace.kubernetes.managedBy(new ManagingOperator("ValkeyCluster cache", Optional.empty()));
        switch (lack) {
            case "user" -> cache.servers.createUser("shop", "cache-1");
            case "module" -> cache.servers.loadModule("search", "cache-1");
            default -> cache.servers.fillDisk("cache-4", true);
        }

        String message = await(RESILIENT, "False MajorityOnOneWorker");

        assertEquals(List.of(), execs(message));
        assertTrue(message.contains("A failover has to wait, because the replica cache-4 "), message);
    }

    private static List<String> execs(String message) {
        return Pattern.compile("kubectl exec \\S+")
                .matcher(message)
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList();
    }

    @Test
    void the_advice_for_shards_on_one_worker_each_is_one_swap_that_waits_for_its_first_copy() {
        create(SimulatedNamespace.pairs(0, 0, 1, 1, 2, 2));

        String message = await(RESILIENT, "False ShardOnOneWorker");

        assertEquals(List.of("kubectl exec cache-3", "kubectl exec cache-4"), execs(message));
        assertTrue(
                message.matches(
                        ".*cache-0 has no replica.* exec cache-3 .*REPLICATE.*master_link_status:up.* && kubectl exec cache-4 .*"),
                message);
    }

    @ParameterizedTest
    @CsvSource({
        "a b c b c a, True SurvivesZone",
        "a b a b a b, True SurvivesWorker",
        "a a c b c b, False MajorityInOneZone",
        "a b c a c b, False ShardInOneZone"
    })
    void zones_count_if_the_pods_span_three(String zones, String verdict) {
        create(SimulatedNamespace.pairs(0, 3, 1, 4, 2, 5));
        IntStream.range(0, 6).forEach(i -> namespace.pods.zone("worker-" + i, zones.split(" ")[i]));

        String message = await(RESILIENT, verdict);

        assertEquals(
                verdict.startsWith("False"),
                message.startsWith("Zone a has") && message.contains("kubectl exec"),
                message);
    }

    @Test
    void four_shards_on_three_workers_are_told_to_add_a_worker_and_are_resilient_with_it() {
        create(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0, 0, 2));

        String message = await(RESILIENT, "False MajorityOnOneWorker");

        assertTrue(
                message.contains(
                                "4 primaries need 4 workers, and the pods span 3. Add a worker, and move the replica cache-4 there")
                        && message.endsWith("An odd number of shards needs only three workers")
                        && !message.contains("kubectl"),
                message);
        namespace.addWorker("worker-3");
        namespace.pods.scheduler().preferOnce("cache-4", "worker-3");
        namespace.pods.scheduler().evict("cache-4");
        namespace.seconds(NEXT_CHECK);
        assertEquals(List.of("kubectl exec cache-4"), execs(await(RESILIENT, "False MajorityOnOneWorker")));
        cache.servers.personFailsOver("cache-4");
        await(RESILIENT, "True SurvivesWorker");
    }

    @Test
    void a_replica_that_may_not_be_promoted_is_told_its_setting() {
        create(SAMPLE);
        cache.servers.configure("cache-4", "cluster-replica-no-failover", "yes");

        assertTrue(
                await(RESILIENT, "Unknown CopyMissing").contains("Set cluster-replica-no-failover to no on cache-4"));
    }

    @Test
    void a_cluster_without_replicas_is_told_to_add_them() {
        create(Topology.of(3, 0, 0));

        assertTrue(await(RESILIENT, "False ShardOnOneWorker")
                .endsWith("Give each shard a replica that does not share its worker"));
    }

    @Test
    void beside_an_operator_that_refills_primaries_the_drain_of_a_shard_without_a_replica_is_held() {
        create(Topology.of(3, 0, 0));
        namespace.kubernetes.managedBy(new ManagingOperator("RedisCluster cache", Optional.of("kubectl annotate it")));

        assertTrue(await(DRAINABLE, "False UndoneByOthers").contains("Pause that operator, with: kubectl annotate it"));
    }

    @ParameterizedTest
    @CsvSource({"1, true, true", "0, true, false", "1, false, false"})
    void a_spare_node_is_named_beside_an_operator_that_does_not_expect_it(int spares, boolean known, boolean named) {
        create(Topology.of(3, 1, spares));
        namespace.kubernetes.managedBy(new ManagingOperator(
                "RedisCluster cache", Optional.of("kubectl annotate it").filter(pause -> known)));

        String message = await(RESILIENT, "True SurvivesWorker");

        assertEquals(named, message.contains("remove these from the cluster: cache-6."), message);
    }

    @Test
    void the_replicas_of_a_cluster_that_another_operator_manages_keep_their_shards() {
        create(SimulatedNamespace.pairs(0, 0, 1, 2, 2, 1));
        namespace.kubernetes.managedBy(new ManagingOperator("ValkeyCluster cache", Optional.empty()));

        String message = await(RESILIENT, "False ShardOnOneWorker");

        assertTrue(
                message.contains("master_link_status:up; then kubectl cordon worker-0; kubectl delete pod cache-3")
                        && !message.contains("REPLICATE"),
                message);
    }

    @Test
    void the_advice_to_move_a_replica_keeps_the_cordon_of_a_person() {
        create(SimulatedNamespace.pairs(0, 0, 1, 2, 2, 1));
        namespace.kubernetes.managedBy(new ManagingOperator("ValkeyCluster cache", Optional.empty()));
        namespace.pods.cordon("worker-0");

        String message = await(RESILIENT, "False ShardOnOneWorker");

        assertTrue(message.contains("kubectl delete pod cache-3") && !message.contains("cordon"), message);
    }
}
