package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.apply;
import static dev.redismaintenance.operator.simulation.world.MachineScene.leave;
import static dev.redismaintenance.operator.simulation.world.MachineScene.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict.Kind;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Knife;
import dev.redismaintenance.memory.MemorySlotWork;
import dev.redismaintenance.memory.Scheduler;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.EvictionsAnnotation;
import dev.redismaintenance.operator.resource.MoveBackAnnotation;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.EvictionSettings;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the operator's own evictions together with drains, PodDisruptionBudgets, and workers that an autoscaler has yet
 * to add. The operator runs against a simulated cluster.
 */
class OwnEvictionsTest {
    private static final String NAME = "patch";
    private static final String[] ALL = {"cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5"};
    private static final List<String> REPLICAS = List.of("cache-3", "cache-4", "cache-5");

    private final List<String> deletions = new ArrayList<>();
    private World world;
    private Scheduler scheduler;
    private MaintenanceLoop operator;
    private EvictionSettings settings = EvictionSettings.DEFAULT;
    private boolean autoscaled;
    private boolean webhookRefuses;

    private void start(Topology topology) {
        world = new World(topology);
        scheduler = world.pods.scheduler();
        restart();
    }

    /** Starts with the whole cluster on the only worker. */
    private void startTogether() {
        start(Topology.of(3, 1, 0).onMachine(NODE, ALL));
    }

    private void startSpread() {
        start(Topology.of(3, 1, 0)
                .onMachine(NODE, "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
    }

    private void restart() {
        CallCounter counter = new CallCounter(0);
        Kubernetes port = (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> call(method, args));
        operator = new MaintenanceLoop(
                port,
                new Knife(world.cluster, counter),
                new MemorySlotWork(world.cluster, counter, world.cluster::tick),
                Runnable::run,
                Runnable::run,
                (resource, decision) -> {},
                world.clock(),
                Pace.DEFAULT,
                new OperatorSettings(false, false, 0, settings, Duration.ZERO),
                NamespaceLease.Candidate.named(
                        "process", World.LEASE, () -> since(Instant.EPOCH).toNanos()));
    }

    /** Adds what the in-memory Kubernetes lacks: autoscalers, a webhook, and a record of deletions. */
    private Object call(Method method, Object[] args) throws ReflectiveOperationException, KubernetesException {
        if (method.getName().equals("evict") && webhookRefuses) {
            throw KubernetesException.ofRefusal("a webhook refuses", new IllegalStateException("429"));
        }
        if (method.getName().equals("deletePod")) {
            deletions.add((String) args[1]);
        }
        Object answer = method.invoke(world.kubernetes, args);
        return answer instanceof ReschedulingVerdict v
                ? new ReschedulingVerdict(v.kind(), v.message(), v.kind() == Kind.NO_MACHINE, autoscaled)
                : answer;
    }

    private Duration since(Instant then) {
        return Duration.between(then, world.clock().instant());
    }

    private void begin(boolean automatic) {
        if (!automatic) {
            apply(world, spec -> {});
            return;
        }
        world.pods.cordon(NODE);
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(ApiCalls.named(InMemoryKubernetes.NAMESPACE, NAME)
                .addToLabels(AutomaticMaintenance.LABEL, "true")
                .build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName(NODE);
        world.kubernetes.createMaintenance(m);
    }

    /** Runs until the state is reached, and returns how many simulated seconds that took. */
    private long until(String what, BooleanSupplier reached) {
        Instant start = world.clock().instant();
        world.until(operator, what, reached);
        return since(start).toSeconds();
    }

    private void untilReason(Reason reason) {
        until(reason.name(), () -> world.ready(NAME).equals("False " + reason));
    }

    private void waitFor(Duration time) {
        world.skip(time);
        turns(world, operator, 3);
    }

    private List<String> podsOnNode() {
        return world.pods.all().stream()
                .filter(pod -> pod.kubernetesNode().equals(Optional.of(NODE)))
                .map(PodFacts::name)
                .toList();
    }

    private boolean drainable(String pod) {
        return world.pods
                .find(pod)
                .flatMap(PodFacts::mark)
                .filter(Mark::drainable)
                .isPresent();
    }

    private void assertSays(String text) {
        assertTrue(world.message(NAME).contains(text), world.message(NAME));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void a_pod_that_fits_on_no_present_node_waits_minutes_for_a_new_one(boolean automatic, boolean autoscaler) {
        autoscaled = autoscaler;
        startTogether();
        begin(automatic);
        until("evicted", () -> !scheduler.evictions().isEmpty());
        restart();
        turns(world, operator, 10);
        waitFor(Duration.ofMinutes(8));
        assertEquals("False EvictingPods", world.ready(NAME));
        assertSays("a new worker may still come");
        assertEquals(List.of("cache-3"), scheduler.evictions());
        scheduler.add("worker-1");
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertEquals(REPLICAS, scheduler.evictions());
    }

    @Test
    void an_automatic_maintenance_says_when_no_node_has_come_and_continues_when_one_does() {
        settings = new EvictionSettings(Duration.ofMinutes(3), true);
        startTogether();
        begin(true);
        until("evicted", () -> !scheduler.evictions().isEmpty());
        waitFor(Duration.ofMinutes(3));
        assertTrue(world.stalled(NAME));
        assertEquals("False NoOtherMachine", world.ready(NAME));
        assertSays("Add or uncordon a worker");
        scheduler.add("worker-1");
        world.untilReady(operator, NAME, Reason.InMaintenance);
    }

    @Test
    void a_persons_maintenance_is_undone_when_the_autoscaler_brings_no_node() {
        autoscaled = true;
        startTogether();
        String before = world.cluster.placement();
        begin(false);
        until("evicted", () -> !scheduler.evictions().isEmpty());
        waitFor(Duration.ofMinutes(10));
        until("undone", () -> world.kubernetes.names().equals(List.of(NAME)) && world.stalled(NAME));
        assertEquals("False NotReadyElsewhere", world.ready(NAME));
        assertFalse(world.pods.cordoned(NODE));
        assertEquals(before, world.cluster.placement());
    }

    @ParameterizedTest
    @CsvSource({"true, 10, true, VolumeBound", "true, 0, false, NoOtherMachine", "false, 10, false, NoOtherMachine"})
    void no_pod_is_evicted_if_a_new_node_cannot_help_or_is_not_expected(
            boolean automatic, int minutes, boolean localVolumes, Reason reason) {
        settings = new EvictionSettings(Duration.ofMinutes(minutes), true);
        autoscaled = automatic;
        startTogether();
        if (localVolumes) {
            List.of(ALL).forEach(pod -> scheduler.bind(pod, NODE));
        }
        begin(automatic);
        untilReason(reason);
        assertEquals(List.of(NAME), world.kubernetes.names());
        assertEquals(List.of(), scheduler.evictions());
    }

    @Test
    void slots_move_rather_than_a_pod_that_would_need_a_new_node() {
        start(Topology.of(3, 1, 0).onMachine(NODE, "cache-0", "cache-3"));
        scheduler.atMost(1);
        begin(true);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertEquals(List.of(), scheduler.evictions());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 20})
    void the_drain_evicts_a_pod_that_must_move_and_the_maintenance_continues_at_once(int retrySeconds) {
        startTogether();
        scheduler.add("worker-1");
        begin(true);
        for (String pod : REPLICAS) {
            until(pod + " released", () -> drainable(pod));
            turns(world, operator, retrySeconds);
            assertFalse(scheduler.evictions().contains(pod));
            scheduler.evictUnneeded(pod);
            long seconds = until("moved", () -> !world.kubernetes.names().contains(NAME + "-" + pod));
            assertTrue(seconds < 20, seconds + " s");
        }
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertEquals(REPLICAS, scheduler.evictions());
    }

    @Test
    void without_a_drain_the_operator_evicts_and_a_restart_does_not_begin_the_wait_again() {
        startTogether();
        scheduler.add("worker-1");
        begin(true);
        untilReason(Reason.EvictingPods);
        assertSays("If no drain evicts it within 25 s");
        turns(world, operator, 12);
        restart();
        long seconds = until("evicted", () -> !scheduler.evictions().isEmpty());
        // 13 of the 25 seconds before the eviction are left. The restarted operator may need longer, because it first
        // waits for the old process's lock, a Kubernetes Lease, to expire.
        assertTrue(seconds >= 13 && seconds <= 13 + World.LEASE.toSeconds(), seconds + " s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"EMPTY", "MOVE", "RETURN"})
    void a_note_evicts_no_pod_that_the_spec_does_not_ask_for(String purpose) {
        startSpread();
        begin(false);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        NodeMaintenance worker = world.kubernetes.get(NAME).orElseThrow();
        String uid = world.pods.find("cache-0").orElseThrow().uid();

        world.kubernetes.annotateMaintenance(
                worker, EvictionsAnnotation.ANNOTATION, purpose + "/cache-0/" + uid + "/" + Instant.EPOCH);
        world.kubernetes.annotateMaintenance(worker, MoveBackAnnotation.ANNOTATION, uid);

        waitFor(Duration.ofSeconds(30));

        assertEquals(List.of(), scheduler.evictions());
    }

    @Test
    void a_pod_is_not_deleted_while_the_one_before_it_starts() {
        startSpread();
        scheduler.budget(0);
        apply(world, spec -> spec.setEvictPods(EvictPods.Always));
        until("refused", () -> world.ready(NAME + "-cache-0").equals("False BudgetRefuses"));

        assertEquals(10, until("first", () -> deletions.size() == 1));
        assertTrue(until("second", () -> deletions.size() == 2) > 1);
    }

    @Test
    void a_webhooks_refusal_is_never_overridden_and_does_not_count_for_the_budget() {
        startSpread();
        scheduler.budget(0);
        webhookRefuses = true;
        apply(world, spec -> spec.setEvictPods(EvictPods.Always));
        until("refused", () -> world.message(NAME).contains("a webhook refuses"));
        waitFor(Duration.ofMinutes(5));
        assertEquals(List.of(), deletions);
        webhookRefuses = false;
        assertTrue(until("deleted", () -> !deletions.isEmpty()) > 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_pod_that_may_not_be_deleted_waits_for_the_budget_and_then_has_its_time_to_start(boolean automatic) {
        settings = new EvictionSettings(Duration.ofMinutes(10), automatic);
        startTogether();
        scheduler.add("worker-1");
        scheduler.budget(0);
        begin(automatic);
        untilReason(Reason.BudgetRefuses);
        waitFor(Duration.ofMinutes(5));
        assertTrue(world.stalled(NAME));
        assertSays("PodDisruptionBudget cache refuses");
        assertSays("Bring back the other pods that the budget counts, or let the budget allow more");
        scheduler.fitsOnly("cache-3", "worker-2");
        scheduler.budget(1);
        turns(world, operator, 30);
        scheduler.add("worker-2");
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertEquals(List.of(), deletions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_pod_that_may_not_be_deleted_returns_to_service_where_it_is(boolean automatic) {
        settings = new EvictionSettings(Duration.ofMinutes(10), automatic);
        startSpread();
        begin(automatic);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        podsOnNode().forEach(scheduler::evictUnneeded);
        turns(world, operator, 15);
        scheduler.budget(0);
        world.pods.uncordon(NODE);
        leave(world, operator);
        assertEquals(List.of(), deletions);
        assertEquals(List.of(), podsOnNode());
        assertFalse(world.cluster.slots("cache-0").isEmpty());
    }
}
