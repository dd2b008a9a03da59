package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.AllowKeyLoss;
import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.PlanStep;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The status and the dry run say which failures a maintenance makes worse, before it changes anything. */
class ReducedRedundancyTest {
    private World world;
    private MaintenanceLoop operator;

    static Stream<Arguments> costs() {
        return Stream.of(
                Arguments.of(
                        Topology.of(3, 0, 0),
                        "FewerVoters",
                        "Only 2 of 3 primaries vote: if one of them fails, no replica"),
                Arguments.of(Topology.of(5, 0, 0), "FewerVoters", "after 1 failure at a time instead of 2"),
                Arguments.of(
                        Topology.of(4, 0, 0),
                        "SlotsOnOthers",
                        "no replica has a copy of those on cache-0, cache-2, cache-3"),
                Arguments.of(Topology.of(3, 1, 0), "FewerReplicas", "While the worker is down, cache-4 has no replica"),
                Arguments.of(
                        Topology.of(3, 1, 0).onMachine("shared", "cache-0", "cache-4"),
                        "PrimariesTogether",
                        "Worker shared has 2 of 3 voting primaries"),
                Arguments.of(
                        Topology.of(3, 0, 1),
                        "TemporaryReplica",
                        "The shard of cache-1 has a replica only during the maintenance"),
                Arguments.of(
                        Topology.of(3, 0, 1), "TemporaryReplica", "While the worker is down, cache-3 has no replica"),
                Arguments.of(
                        Topology.of(List.of(2, 1, 1), 0),
                        "FewerReplicas",
                        "Primary cache-0 has 1 replica instead of 2"));
    }

    private void start(Topology topology) {
        world = new World(topology);
        operator = world.operator();
    }

    private Optional<Condition> condition() {
        return world.kubernetes.get("patch").flatMap(m -> ConditionList.find(m, ConditionType.ReducedRedundancy));
    }

    private String cost() {
        return condition().map(c -> c.getReason() + ": " + c.getMessage()).orElse("");
    }

    @ParameterizedTest
    @MethodSource("costs")
    void the_dry_run_and_the_status_before_the_first_change_name_the_cost_that_arises(
            Topology topology, String reason, String words) {
        start(topology);
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready("patch").equals("False " + Reason.Planned));
        String foreseen = cost();
        assertTrue(foreseen.startsWith(reason) && foreseen.contains(words), foreseen);

        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDryRun(false));
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());
        assertEquals(List.of(), world.cluster.changes());
        world.until(operator, "ready", () -> {
            assertEquals(foreseen, cost());
            return world.ready("patch").equals("True " + Reason.InMaintenance);
        });

        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        world.untilReady(operator, "patch", Reason.Restored);
        assertEquals("", cost());
    }

    @ParameterizedTest
    @MethodSource("costs")
    void the_maintenance_of_a_worker_names_the_cost_before_it_cordons(Topology topology, String reason, String words) {
        start(topology);
        world.kubernetes.apply("patch", null, spec -> spec.setNodeName(world.pods.machineOf("cache-1")));
        world.until(operator, "cordoning", () -> world.ready("patch").equals("False " + Reason.Cordoning));
        assertTrue(cost().startsWith(reason) && cost().contains(words), cost());
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertTrue(cost().startsWith(reason) && cost().contains(words), cost());
    }

    @Test
    void a_maintenance_with_a_spare_node_costs_nothing() {
        start(Topology.of(3, 1, 1));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "ready", () -> {
            assertEquals("", cost());
            return world.ready("patch").equals("True " + Reason.InMaintenance);
        });
    }

    @Test
    void a_pod_that_replicates_on_another_worker_counts_as_a_replica_again() {
        start(Topology.of(3, 1, 0));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertTrue(cost().contains("cache-4 has no replica"), cost());

        world.pods.moveTo("cache-1", "another-worker");

        world.until(operator, "the end of the cost", () -> cost().isEmpty());
        assertTrue(world.cluster.inSync("cache-1"));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals("", cost());
    }

    @ParameterizedTest
    @CsvSource({"cache-0, 1", "cache-5, 0"})
    void the_plan_and_the_condition_of_a_dry_run_count_the_same_failures(String pod, int survived) {
        start(Topology.of(3, 1, 0).onMachine("shared", "cache-0", "cache-5"));
        world.kubernetes.apply("patch", pod, spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready("patch").equals("False " + Reason.Planned));
        NodeMaintenance planned = world.kubernetes.get("patch").orElseThrow();

        String condition = ConditionList.find(planned, ConditionType.QuorumVerified)
                .orElseThrow()
                .getMessage();
        assertTrue(condition.contains("survives " + survived + " more failure"), condition);
        assertEquals(survived, planned.getStatus().getFailureTolerance().getInMaintenance());
        assertEquals(
                List.of(survived),
                planned.getStatus().getPlan().stream()
                        .map(PlanStep::getSurvives)
                        .distinct()
                        .toList());
    }

    @Test
    void moved_slots_cost_more_without_aof_and_key_by_key() {
        world = new World(Topology.of(3, 0, 0), Flavour.REDIS_7, Timing.PROMPT);
        operator = world.operator();
        world.cluster.configure("cache-0", Setting.APPEND_ONLY, "yes");
        world.cluster.configure("cache-1", Setting.APPEND_ONLY, "no");
        world.cluster.configure("cache-2", Setting.APPEND_ONLY, "no");
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());
        assertTrue(
                cost().contains("A primary without AOF (cache-1, cache-2) loses")
                        && cost().contains("While slots move key by key"),
                cost());
    }

    @ParameterizedTest
    @CsvSource({"REDIS_7, 1, true", "REDIS_7, 0, false", "REDIS_8, 1, false", "VALKEY_8, 1, false"})
    void only_a_redis_that_moves_key_by_key_can_have_a_successor_that_misses_keys(
            Flavour flavour, int replicas, boolean announced) {
        world = new World(Topology.of(3, replicas, 0), flavour, Timing.PROMPT);
        operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());

        assertEquals(announced, cost().contains("keys that have just moved seem to be missing"), cost());
    }

    @ParameterizedTest
    @CsvSource({"REDIS_8, 1, true", "REDIS_8, 0, false", "VALKEY_9, 1, false"})
    void only_a_redis_with_replicas_can_hand_over_old_data(Flavour flavour, int replicas, boolean announced) {
        world = new World(Topology.of(3, replicas, 0), flavour, Timing.PROMPT);
        operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());

        assertEquals(announced, cost().contains("can still hand over its old data"), cost());
    }

    @ParameterizedTest
    @CsvSource({
        "allkeys-lru, 0.9, , true",
        "allkeys-lru, 0.6, , false",
        "noeviction, 0.95, , true",
        "noeviction, 0.75, , false",
        "allkeys-lru, 0.9, Evict, false"
    })
    void a_return_that_may_not_fit_is_announced(String policy, double full, AllowKeyLoss loss, boolean announced) {
        start(Topology.of(3, 0, 0));
        long data = world.cluster.slots("cache-1").count() * InMemoryCluster.BYTES_PER_SLOT;
        world.cluster.configure("cache-1", Setting.MAXMEMORY_POLICY, policy);
        world.cluster.memory("cache-1", data, (long) (data / full));
        world.kubernetes.apply("patch", "cache-1", spec -> {
            spec.setDryRun(true);
            spec.setAllowKeyLoss(loss);
        });
        world.until(operator, "planned", () -> world.ready("patch").equals("False " + Reason.Planned));

        assertEquals(announced, cost().contains("The return of the slots may be refused"), cost());
    }

    @Test
    void a_primary_with_maxmemory_that_takes_slots_is_named() {
        start(Topology.of(3, 0, 0));
        world.cluster.memory("cache-2", 10 << 20, 100 << 20);
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());

        assertTrue(cost().contains("beside its own (cache-2) reaches its maxmemory sooner"), cost());
    }

    @Test
    void a_refused_return_does_not_call_the_node_unavailable() {
        start(Topology.of(3, 0, 0));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.cluster.memory("cache-1", 1 << 20, 2 << 20);

        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        world.until(operator, "refused", () -> world.ready("patch").equals("False " + Reason.InsufficientCapacity));

        assertFalse(world.message("patch").contains("available:"), world.message("patch"));
        assertTrue(cost().contains("The return of the slots may be refused"), cost());
    }

    @Test
    void a_change_of_the_way_is_announced_before_a_slot_moves() {
        start(Topology.of(3, 1, 0));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "begun", () -> !world.kubernetes.snapshotNames().isEmpty());
        assertFalse(cost().startsWith("FewerVoters"), cost());
        int slots = world.cluster.slots("cache-1").count();

        world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        world.until(operator, "announced", () -> cost().startsWith("FewerVoters"));
        assertEquals(slots, world.cluster.slots("cache-1").count());
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }
}
