package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.InMemoryKubernetes.NAMESPACE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.applyNode;
import static dev.redismaintenance.operator.simulation.world.MachineScene.enter;
import static dev.redismaintenance.operator.simulation.world.MachineScene.leave;
import static dev.redismaintenance.operator.simulation.world.MachineScene.told;
import static dev.redismaintenance.operator.simulation.world.MachineScene.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.PlanStep;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Knife;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.idle.PlacementMonitor;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes.Fault;
import dev.redismaintenance.operator.simulation.world.Lives;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests pods that restart on other workers. Afterwards, either the cluster still survives the loss of any one worker,
 * or a lasting warning says that it does not.
 */
class ReturnedElsewhereTest {
    /** Each worker has a primary and a replica of another shard. */
    private static final Topology THREE_WORKERS = Topology.of(3, 1, 0)
            .onMachine(NODE, "cache-0", "cache-5")
            .onMachine("worker-1", "cache-1", "cache-3")
            .onMachine("worker-2", "cache-2", "cache-4");

    private static final List<String> RECORDED = List.of("cache-0", "cache-1", "cache-2");
    private static final Seeds SEEDS = Seeds.from(20261226L, 60);

    private final List<String> failovers = new ArrayList<>();
    private World world;
    private MaintenanceLoop operator;

    private void start(Topology topology, Flavour flavour) {
        world = new World(topology, flavour, Timing.PROMPT).watchedBy((resource, decision) -> {
            if (decision instanceof Decision.Act act
                    && act.step() instanceof Step.Handover
                    && act.reason() == Reason.RestoringShards) {
                failovers.add(act.message());
            }
        });
        operator = world.operator();
    }

    private void inMaintenance(Topology topology) {
        start(topology, Flavour.VALKEY_9);
        enter(world, operator);
    }

    /** Evicts the pod. The scheduler puts the pod on this worker, now and after every later eviction. */
    private void drainTo(String pod, String worker) {
        world.pods.scheduler().fitsOnly(pod, worker);
        world.pods.scheduler().evict(pod);
        turns(world, operator, 15);
    }

    private String switchOff() {
        world.kubernetes.change("patch", spec -> {
            spec.setMode(Mode.Off);
            spec.setDryRun(false);
        });
        world.untilReady(operator, "patch", Reason.Restored);
        return told(world, ConditionType.Restored);
    }

    private List<String> primaries() {
        return world.topology.pods().stream()
                .filter(pod -> !world.cluster.slots(pod).isEmpty())
                .toList();
    }

    private void assertNoWarning() {
        assertEquals(Map.of(), world.kubernetes.controllerEvents());
        assertEquals(Map.of(), world.kubernetes.podsAtRisk());
    }

    /**
     * Runs a new {@link PlacementMonitor} once, and returns the workers that its metric reports as single points of
     * failure.
     */
    private Map<String, Set<String>> workersAtRisk() {
        Map<String, Set<String>> shown = new HashMap<>();
        ClusterOverview overview =
                new ClusterOverview(world.kubernetes, new Knife(world.cluster, new CallCounter(0)), Runnable::run);
        PlacementMonitor monitor = new PlacementMonitor(world.kubernetes, overview, shown::putAll);
        monitor.check();
        monitor.report();
        return shown;
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void two_failovers_leave_one_primary_on_each_worker_and_the_status_says_why(Flavour flavour) {
        start(THREE_WORKERS, flavour);
        enter(world, operator);
        drainTo("cache-0", "worker-2");
        String status = switchOff();
        assertEquals(List.of("cache-0", "cache-1", "cache-5"), primaries());
        assertEquals(2, failovers.size(), failovers::toString);
        assertTrue(
                status.contains(
                        "the roles differ so that no worker or zone has too many primaries: pod cache-0 now runs on "
                                + "worker worker-2 instead of worker-0. With the recorded roles, worker "
                                + "worker-2 has 2 of 3 primaries"),
                status);
        assertNoWarning();
        int writes = world.kubernetes.writes();
        turns(world, operator, 30);
        assertEquals(writes, world.kubernetes.writes());
    }

    @Test
    void roles_that_survive_a_zone_are_preferred_although_every_worker_could_fail() {
        start(Topology.of(3, 1, 0), Flavour.VALKEY_9);
        List<String> zones = List.of("a", "b", "c", "a", "c", "b");
        world.pods.scheduler().add("worker-9");
        world.pods.zone("worker-9", "b");
        IntStream.range(0, 6).forEach(i -> world.pods.zone(world.pods.machineOf("cache-" + i), zones.get(i)));
        enter(world, operator);
        drainTo("cache-0", "worker-9");

        String status = switchOff();

        assertEquals(List.of("cache-1", "cache-2", "cache-3"), primaries());
        assertTrue(status.contains("With the recorded roles, zone b has 2 of 3 primaries"), status);
    }

    @Test
    void the_shard_is_not_failed_back_if_that_is_enough() {
        inMaintenance(Topology.of(3, 1, 0));
        drainTo("cache-0", "worker-1");
        String status = switchOff();
        assertEquals(List.of("cache-1", "cache-2", "cache-3"), primaries());
        assertEquals(List.of(), failovers);
        assertTrue(status.contains("the roles differ so that"), status);
        assertNoWarning();
    }

    @Test
    void two_primaries_of_one_worker_both_stay_replicas_if_that_is_enough() {
        inMaintenance(Topology.of(5, 1, 0).onMachine(NODE, "cache-1").onMachine("worker-2", "cache-3"));
        drainTo("cache-0", "worker-2");
        drainTo("cache-1", "worker-2");
        leave(world, operator);
        assertEquals(List.of("cache-2", "cache-3", "cache-4", "cache-5", "cache-6"), primaries());
        assertEquals(List.of(), failovers);
        assertNoWarning();
    }

    @Test
    void a_lent_spare_goes_home_although_the_node_stays_a_replica() {
        inMaintenance(Topology.of(3, 1, 1));
        drainTo("cache-0", "worker-1");
        leave(world, operator);
        assertEquals(List.of("cache-1", "cache-2", "cache-3"), primaries());
        assertEquals("cache-3", world.cluster.primaryOf("cache-0").orElseThrow());
        assertTrue(world.cluster.primaryOf("cache-6").isEmpty());
    }

    @Test
    void a_node_whose_slots_return_keeps_them_and_another_shard_fails_over() {
        start(Topology.of(3, 1, 0), Flavour.VALKEY_9);
        applyNode(world, "patch", NODE, spec -> spec.setDemoteNode(false));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        drainTo("cache-0", "worker-1");
        leave(world, operator);
        assertEquals(List.of("cache-0", "cache-2", "cache-4"), primaries());
    }

    @Test
    void a_harmless_move_restores_the_recorded_roles() {
        inMaintenance(Topology.of(3, 1, 0));
        drainTo("cache-0", "worker-4");
        switchOff();
        assertEquals(RECORDED, primaries());
        assertEquals(
                "True AsRecorded",
                world.condition("patch", ConditionType.Restored).orElseThrow());
        assertNoWarning();
    }

    @Test
    void a_cluster_that_was_unsafe_before_gets_its_recorded_roles_and_no_warning() {
        inMaintenance(Topology.of(3, 1, 0).onMachine("worker-1", "cache-2"));
        drainTo("cache-0", "worker-1");
        leave(world, operator);
        assertEquals(RECORDED, primaries());
        assertNoWarning();
    }

    @Test
    void a_failover_by_a_person_stays_if_no_pod_has_moved() {
        inMaintenance(Topology.of(3, 1, 0).onMachine("worker-2", "cache-4"));
        world.foreignHands();
        world.cluster.personFailsOver("cache-4");
        turns(world, operator, 15);
        leave(world, operator);
        assertEquals(List.of("cache-0", "cache-2", "cache-4"), primaries());
        assertNoWarning();
    }

    @Test
    void the_dry_run_shows_the_failovers_that_follow() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-0", "worker-2");
        String before = world.cluster.placement();
        world.kubernetes.change("patch", spec -> {
            spec.setMode(Mode.Off);
            spec.setDryRun(true);
        });
        world.until(operator, "planned", () -> world.ready("patch").equals("False Planned"));
        List<String> planned = world.kubernetes.get("patch").orElseThrow().getStatus().getPlan().stream()
                .filter(step -> step.getStep().equals("Handover"))
                .map(PlanStep::getMessage)
                .toList();
        assertEquals(before, world.cluster.placement());
        assertNoWarning();
        switchOff();
        assertEquals(2, planned.size(), planned::toString);
        assertEquals(planned, failovers);
    }

    @Test
    void the_last_of_two_overlapping_maintenances_knows_the_workers_from_before_the_first() {
        inMaintenance(Topology.of(3, 1, 0).onMachine("worker-1", "cache-3").onMachine("worker-6", "cache-5"));
        drainTo("cache-0", "worker-2");
        world.kubernetes.apply("later", "cache-4", spec -> {});
        world.until(operator, "begun", () -> world.pods.marks().containsKey("cache-4") || world.stalled("later"));
        assertTrue(world.pods.marks().containsKey("cache-4"), world.message("later"));
        turns(world, operator, 10);
        leave(world, operator);
        world.kubernetes.delete("later");
        world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
        assertTrue(keepsMajority(primaries()), primaries()::toString);
        assertNoWarning();
    }

    @Test
    void operators_that_die_anywhere_reach_the_same_roles_and_the_same_warning() {
        SEEDS.forAll(seed -> new ReturnedElsewhereTest().endWithDyingOperators(new Random(seed)));
    }

    private void endWithDyingOperators(Random random) {
        boolean curable = random.nextBoolean();
        inMaintenance(THREE_WORKERS);
        drainTo("cache-0", curable ? "worker-2" : "worker-1");
        world.kubernetes.delete("patch");
        Lives lives = new Lives(world, random, 12, text -> {}, call -> Fault.NONE);
        lives.dying(true);
        for (int i = 0; i < 600 && !world.kubernetes.names().isEmpty(); i++) {
            lives.turn();
        }
        assertEquals(List.of(), world.kubernetes.names());
        assertTrue(keepsMajority(primaries()), primaries()::toString);
        assertEquals(curable ? 0 : 1, world.kubernetes.controllerEvents().size());
        assertEquals(
                curable ? Map.of() : Map.of(NAMESPACE, Set.of("cache-0", "cache-3")), world.kubernetes.podsAtRisk());
    }

    @Test
    void in_any_safe_layout_the_majority_stays_safe_if_any_roles_allow_it_and_every_remaining_risk_is_warned_of() {
        SEEDS.forAll(seed -> new ReturnedElsewhereTest().drainAnywhere(new Random(seed)));
    }

    private void drainAnywhere(Random random) {
        int workers = 4 + random.nextInt(2);
        Topology topology = Topology.of(3 + random.nextInt(5), 1 + random.nextInt(2), 0);
        for (int i = 0; i < topology.shards().size(); i++) {
            List<String> shard = topology.shards().get(i);
            for (String pod : shard) {
                int offset = pod.equals(shard.get(0)) ? 0 : 1 + random.nextInt(workers - 1);
                topology = topology.onMachine("worker-" + (i + offset) % workers, pod);
            }
        }
        start(topology, Flavour.values()[random.nextInt(Flavour.values().length)]);
        IntStream.range(0, workers).forEach(i -> world.pods.scheduler().add("worker-" + i));
        enter(world, operator);
        for (String pod : topology.pods().stream()
                .filter(p -> world.pods.machineOf(p).equals(NODE))
                .toList()) {
            drainTo(pod, "worker-" + (1 + random.nextInt(2)));
        }
        leave(world, operator);
        assertEquals(anyRolesKeepMajority(List.of()), keepsMajority(primaries()), world.cluster::placement);
        boolean copies = topology.shards().stream()
                .allMatch(shard ->
                        shard.stream().map(world.pods::machineOf).distinct().count() > 1);
        assertEquals(
                copies && keepsMajority(primaries()),
                world.kubernetes.controllerEvents().isEmpty(),
                world.cluster::placement);
    }

    private boolean anyRolesKeepMajority(List<String> chosen) {
        List<List<String>> shards = world.topology.shards();
        return chosen.size() == shards.size()
                ? keepsMajority(chosen)
                : shards.get(chosen.size()).stream()
                        .anyMatch(pod -> anyRolesKeepMajority(
                                Stream.concat(chosen.stream(), Stream.of(pod)).toList()));
    }

    private boolean keepsMajority(List<String> primaries) {
        List<String> workers = primaries.stream().map(world.pods::machineOf).toList();
        return workers.stream().allMatch(worker -> 2 * Collections.frequency(workers, worker) < workers.size());
    }

    @Test
    void a_replica_beside_its_primary_is_warned_of_until_it_has_moved() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-5", "worker-2");
        leave(world, operator);
        assertEquals(RECORDED, primaries());
        Kubernetes.Event event =
                world.kubernetes.controllerEvents().keySet().iterator().next();
        assertEquals(Map.of(event, "cache-5"), world.kubernetes.controllerEvents());
        assertTrue(event.warning());
        assertEquals("PlacementAtRisk", event.reason());
        assertTrue(
                event.message().contains("worker worker-2 has all copies of a shard (cache-2, cache-5)"),
                event.message());
        assertEquals(Map.of(NAMESPACE, Set.of("worker-2")), workersAtRisk());

        world.pods.moveTo("cache-5", "worker-2");
        turns(world, operator, 15);
        assertEquals(
                Map.of(NAMESPACE, Set.of("worker-2")), workersAtRisk(), "a pod that was recreated in the same place");
        assertEquals(Set.of("cache-2", "cache-5"), world.kubernetes.podsAtRisk().get(NAMESPACE));

        world.pods.moveTo("cache-5", NODE);
        turns(world, operator, 15);
        assertEquals(Map.of(), workersAtRisk());
    }

    @Test
    void on_too_few_workers_the_recorded_roles_return_and_the_next_maintenance_ends_the_warning() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-0", "worker-2");
        drainTo("cache-5", "worker-1");
        String status = switchOff();
        assertEquals(RECORDED, primaries());
        assertTrue(status.contains("worker worker-2 has 2 of 3 primaries (cache-0, cache-2)"), status);
        assertFalse(status.contains("the roles differ"), status);
        assertEquals(Map.of(NAMESPACE, Set.of("worker-2")), workersAtRisk());

        applyNode(world, "next", "worker-2", spec -> {});
        world.untilReady(operator, "next", Reason.InMaintenance);
        assertEquals(Map.of(NAMESPACE, Set.of("worker-2")), workersAtRisk(), "the roles of a maintenance do not count");
        drainTo("cache-0", NODE);
        world.kubernetes.delete("next");
        world.until(operator, "gone", () -> world.kubernetes.get("next").isEmpty());
        assertEquals(Map.of(), world.kubernetes.podsAtRisk());
    }

    @Test
    void a_replica_that_must_not_be_promoted_is_not_chosen() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-0", "worker-2");
        world.cluster.personSets("cache-5", Setting.REPLICA_NO_FAILOVER, "yes");
        leave(world, operator);
        assertEquals(RECORDED, primaries());
        assertEquals(Map.of(NAMESPACE, Set.of("worker-2")), workersAtRisk());
    }

    @Test
    void an_end_without_restoring_changes_no_role_and_warns() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-0", "worker-2");
        world.kubernetes.change("patch", spec -> spec.setSkipShardsRestore(true));
        leave(world, operator);
        assertEquals(List.of(), failovers);
        assertEquals(Map.of(NAMESPACE, Set.of("worker-1")), workersAtRisk());
    }

    @Test
    void a_refused_warning_does_not_keep_the_maintenance_from_ending() {
        inMaintenance(THREE_WORKERS);
        drainTo("cache-5", "worker-2");
        Set<String> refused = Set.of("controllerEvent", "sayAtRisk");
        leave(
                world,
                world.operator(
                        new CallCounter(0),
                        FaultyKubernetes.of(
                                world.kubernetes, call -> refused.contains(call) ? Fault.FORBIDDEN : Fault.NONE)));
        assertNoWarning();
    }

    @Test
    void replicas_that_return_with_new_node_ids_are_no_difference() {
        inMaintenance(Topology.of(3, 1, 0).onMachine(NODE, "cache-4", "cache-5"));
        for (String pod : List.of("cache-4", "cache-5")) {
            world.serviceOnAnEmptyDisk(pod);
        }
        String status = switchOff();
        assertEquals(
                List.of("cache-1", "cache-2"),
                Stream.of("cache-4", "cache-5")
                        .flatMap(p -> world.cluster.primaryOf(p).stream())
                        .toList());
        assertEquals(
                "True AsRecorded",
                world.condition("patch", ConditionType.Restored).orElseThrow(),
                status);
    }
}
