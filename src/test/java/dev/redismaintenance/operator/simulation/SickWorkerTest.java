package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ServerException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers are down when the maintenance of their worker begins. The worker has the primary cache-0 and cache-4, a replica of cache-1. */
class SickWorkerTest {
    private static final String NAME = "patch";
    private static final String PRIMARY = "cache-0";
    private static final String REPLICA = "cache-4";

    private final World world = new World(Topology.of(3, 1, 1)
            .onMachine(NODE, PRIMARY, REPLICA)
            .onMachine("worker-1", "cache-1", "cache-5")
            .onMachine("worker-2", "cache-2", "cache-3"));
    private final MaintenanceLoop operator = world.operator();
    private final Map<String, String> settings = world.settings();

    @Test
    void
            a_crashing_replica_is_released_and_the_primary_beside_it_is_handed_over_and_restored_while_the_replica_stays_down() {
        fail(REPLICA);

        MachineScene.enter(world, operator);

        assertTrue(drainable(REPLICA) && drainable(PRIMARY));
        assertEquals(Role.PRIMARY, world.cluster.role("cache-3"));
        MachineScene.leave(world, operator);
        assertEquals(Role.PRIMARY, world.cluster.role(PRIMARY));
        assertNoTraces();
    }

    @Test
    void a_worker_without_power_is_released_and_its_former_primary_stays_a_replica_when_it_returns() {
        fail(PRIMARY, REPLICA);

        MachineScene.enter(world, operator);
        assertTrue(drainable(REPLICA) && drainable(PRIMARY));
        assertEquals(0, world.cluster.changeCount());
        List.of(PRIMARY, REPLICA).forEach(world.cluster::restart);
        MachineScene.turns(world, operator, 20);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        MachineScene.leave(world, operator);

        assertEquals(Optional.of("cache-3"), world.cluster.primaryOf(PRIMARY));
        assertEquals(Optional.of("cache-1"), world.cluster.primaryOf(REPLICA));
        assertNoTraces();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 6, 9, 14, 30})
    void the_replica_may_return_at_any_moment(int seconds) {
        String before = world.cluster.placement();
        fail(REPLICA);
        MachineScene.apply(world, spec -> {});

        MachineScene.turns(world, operator, seconds);
        world.cluster.restart(REPLICA);
        MachineScene.turns(world, operator, 5);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        MachineScene.leave(world, operator);

        assertEquals(before, world.cluster.placement());
        assertNoTraces();
    }

    @ParameterizedTest
    @ValueSource(strings = {REPLICA, PRIMARY + " " + REPLICA})
    void two_operators_that_take_turns_release_the_worker_and_leave_no_traces(String failing) {
        List<MaintenanceLoop> operators = List.of(operator, world.operator());
        Random random = new Random(1);
        fail(failing.split(" "));
        MachineScene.apply(world, spec -> {});

        takeTurns(operators, random, () -> world.ready(NAME).equals("True InMaintenance"));
        assertTrue(drainable(REPLICA) && drainable(PRIMARY));
        world.kubernetes.delete(NAME);
        takeTurns(operators, random, () -> world.kubernetes.names().isEmpty());

        assertNoTraces();
    }

    private void takeTurns(List<MaintenanceLoop> operators, Random random, BooleanSupplier reached) {
        for (int turn = 0; !reached.getAsBoolean(); turn++) {
            assertTrue(turn < 400, () -> world.message(NAME));
            world.turn(operators.get(random.nextInt(operators.size())));
        }
    }

    @Test
    void a_member_that_was_down_returns_and_is_promoted_keeps_its_slots() {
        World lone = new World(Topology.of(3, 1, 0));
        MaintenanceLoop loop = lone.operator();
        lone.foreignHands();
        lone.cluster.kill(REPLICA);
        MachineScene.turns(lone, loop, 30);
        lone.kubernetes.apply(NAME, REPLICA, spec -> {});
        lone.untilReady(loop, NAME, Reason.InMaintenance);
        lone.cluster.restart(REPLICA);
        MachineScene.turns(lone, loop, 20);

        lone.cluster.kill("cache-1");
        lone.until(loop, "promoted", () -> lone.cluster.role(REPLICA) == Role.PRIMARY);
        lone.cluster.personForgets("cache-1");
        lone.until(
                loop,
                "refused",
                () -> lone.message(NAME).contains("was down when its maintenance began, and now owns slots"));

        assertEquals("False NoEligibleReplica", lone.ready(NAME));
        assertFalse(drainable(lone, REPLICA));
    }

    @Test
    void a_dry_run_plans_both_pods_and_changes_nothing() {
        fail(REPLICA);
        MachineScene.apply(world, spec -> spec.setDryRun(true));

        world.until(operator, "planned", () -> world.ready(NAME).equals("False Planned"));

        assertTrue(world.message(NAME).contains("steps for 2 pods"), world.message(NAME));
        assertEquals(0, world.cluster.changeCount());
        assertFalse(world.pods.cordoned(NODE));
        assertNoTraces();
    }

    @Test
    void the_maintenance_of_the_pod_alone_says_that_it_is_down_at_the_start_and_at_the_end() {
        fail(REPLICA);
        world.kubernetes.apply(NAME, REPLICA, spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready(NAME).equals("False Planned"));

        MachineScene.change(world, NAME, spec -> spec.setDryRun(false));
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertTrue(world.message(NAME).startsWith("pod cache-4 is down, owns no slot"), world.message(NAME));

        MachineScene.change(world, NAME, spec -> spec.setMode(Mode.Off));
        world.untilReady(operator, NAME, Reason.Restored);
        assertTrue(MachineScene.told(world, ConditionType.Restored).contains("it was down when its maintenance began"));
        assertEquals(0, world.cluster.changeCount());
        assertNoTraces();
    }

    @Test
    void a_dead_primary_is_not_released_before_its_replica_has_taken_over() {
        world.cluster.personSets("cache-3", "cluster-replica-no-failover", "yes");
        fail(PRIMARY);
        MachineScene.apply(world, spec -> {});

        MachineScene.turns(world, operator, 5);
        assertEquals("False WaitingForFailover", world.ready(NAME));
        assertTrue(world.message(NAME).contains("cache-3 has taken over its slots"), world.message(NAME));
        assertNamedOnceWithoutConnectionAdvice(PRIMARY);
        assertNoMarks();

        world.cluster.personSets("cache-3", "cluster-replica-no-failover", "no");
        world.untilReady(operator, NAME, Reason.InMaintenance);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-4 cache-1", "cache-3 cache-0"})
    void a_volume_that_may_hold_the_last_copy_is_not_released(String failing) {
        Stream.of(failing.split(" ")).forEach(this::fail);
        MachineScene.apply(world, spec -> {});

        world.until(operator, "refused", () -> world.stalled(NAME));

        assertEquals("False LastCopy", world.ready(NAME));
        assertTrue(world.message(NAME).contains("Its volume may hold the last copy"), world.message(NAME));
        assertFalse(world.pods.cordoned(NODE));
        assertNoMarks();
    }

    @Test
    void a_former_primary_is_no_longer_released_when_its_successor_fails() {
        fail(PRIMARY);
        world.kubernetes.apply(NAME, PRIMARY, spec -> {});
        world.untilReady(operator, NAME, Reason.InMaintenance);

        fail("cache-3");
        world.until(operator, "refused", () -> world.ready(NAME).equals("False LastCopy"));

        assertFalse(drainable(PRIMARY));
    }

    @Test
    void a_replica_is_released_although_its_shard_already_lacks_the_replicas_that_it_demands() {
        fail(REPLICA);
        world.cluster.personSets("cache-1", "min-replicas-to-write", "1");

        MachineScene.enter(world, operator);

        assertTrue(drainable(REPLICA));
    }

    @ParameterizedTest
    @EnumSource(names = {"Unreachable", "AuthenticationFailed", "TlsMismatch"})
    void a_replica_that_only_the_operator_cannot_read_is_not_down(Kind kind) {
        world.cluster.trouble(REPLICA, kind, "the connection fails");
        MachineScene.apply(world, spec -> {});

        MachineScene.turns(world, operator, 40);

        assertTrue(world.stalled(NAME), world.message(NAME));
        assertTrue(world.message(NAME).startsWith("pod cache-4: the connection fails"), world.message(NAME));
        assertNoMarks();
    }

    @Test
    void a_crashing_pod_is_recognised_at_an_address_that_the_cluster_has_never_learned() {
        fail(REPLICA);
        world.pods.moveTo(REPLICA, NODE);
        world.cluster.kill(REPLICA);

        MachineScene.enter(world, operator);

        assertTrue(drainable(REPLICA));
    }

    @Test
    void a_replica_that_returns_on_an_empty_volume_takes_its_old_place() {
        fail(REPLICA);
        MachineScene.enter(world, operator);

        world.serviceOnAnEmptyDisk(REPLICA);
        MachineScene.leave(world, operator);

        assertEquals(Optional.of("cache-1"), world.cluster.primaryOf(REPLICA));
    }

    @Test
    void an_automatic_drain_does_not_wait_for_an_evicted_pod_that_goes_on_crashing() throws KubernetesException {
        AutomaticMaintenanceReconciler drains = new AutomaticMaintenanceReconciler(
                world.kubernetes,
                operator.memory(),
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ZERO, Optional.empty()),
                world.clock());
        fail(REPLICA);
        world.pods.cordon(NODE);
        drainFor(drains, 40);
        assertTrue(drainable(REPLICA) && drainable(PRIMARY));

        world.pods.moveTo(PRIMARY, "worker-1");
        world.pods.moveTo(REPLICA, "worker-2");
        world.cluster.kill(REPLICA);
        world.pods.cordon("worker-1");
        drainFor(drains, 60);

        assertTrue(world.kubernetes.get("worker-1").isPresent(), world.kubernetes.names()::toString);
    }

    private void drainFor(AutomaticMaintenanceReconciler drains, int seconds) throws KubernetesException {
        for (int i = 0; i < seconds; i++) {
            List<WorkerDrainState> machines = Stream.of(NODE, "worker-1", "worker-2")
                    .map(name ->
                            new WorkerDrainState(name, world.pods.cordoned(name), Set.of(), Optional.empty(), Set.of()))
                    .toList();
            drains.see(machines);
            drains.reconcile(
                    InMemoryKubernetes.NAMESPACE,
                    new AutomaticMaintenanceReconciler.Asking(Set.copyOf(world.topology.pods()), Set.of()),
                    machines);
            world.turn(operator);
        }
    }

    private void fail(String... pods) {
        world.foreignHands();
        Stream.of(pods).forEach(world.cluster::kill);
        for (int i = 0; i < 30; i++) {
            world.pass();
        }
    }

    private boolean drainable(String pod) {
        return drainable(world, pod);
    }

    private static boolean drainable(World world, String pod) {
        return world.pods
                .find(pod)
                .flatMap(PodFacts::mark)
                .filter(Mark::drainable)
                .isPresent();
    }

    private void assertNamedOnceWithoutConnectionAdvice(String pod) {
        String message = world.message(NAME);
        assertEquals(message.indexOf(pod), message.lastIndexOf(pod), message);
        assertFalse(message.contains("password") || message.contains(" port "), message);
    }

    private void assertNoMarks() {
        assertEquals(Map.of(), world.pods.marks());
    }

    private void assertNoTraces() {
        assertNoMarks();
        assertEquals(List.of(), world.kubernetes.snapshotNames());
        assertEquals(settings, world.settings());
    }
}
