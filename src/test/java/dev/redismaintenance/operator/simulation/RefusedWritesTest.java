package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.kubernetes.WriteRefusalReason;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.sdk.MissingPermissions;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes.Fault;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests writes that the API server refuses although RBAC allows them, for example because of an admission policy. The
 * cluster is simulated.
 */
class RefusedWritesTest {
    private static final String NODE = MachineScene.NODE;
    private static final String REFUSED = "False " + Reason.ApiServerRefuses;

    private final World world = new World(Topology.of(3, 1, 0).onMachine(NODE, "cache-0", "cache-4"));
    private final Set<String> refusedCalls = new HashSet<>();
    private final Set<String> forbiddenCalls = new HashSet<>();
    private final Kubernetes kubernetes = FaultyKubernetes.of(world.kubernetes, this::fault);
    private final MaintenanceLoop operator = world.operator(new CallCounter(0), kubernetes);

    private Fault fault(String call) {
        if (forbiddenCalls.contains(call)) {
            return Fault.FORBIDDEN;
        }
        return refusedCalls.contains(call) ? Fault.INVALID : Fault.NONE;
    }

    private void awaitRefusal(String text) {
        world.until(operator, "refused", () -> world.ready("patch").equals(REFUSED));
        MachineScene.turns(world, operator, 5);
        assertEquals(REFUSED, world.ready("patch"));
        assertTrue(world.stalled("patch"));
        assertTrue(world.message("patch").contains(text), world.message("patch"));
    }

    private void assertNothingChanged() {
        assertFalse(world.pods.cordoned(NODE));
        assertEquals(List.of("patch"), world.kubernetes.names());
        assertEquals(List.of(), world.kubernetes.snapshotNames());
        assertEquals(Map.of(), world.pods.marks());
        assertEquals(0, world.cluster.changeCount());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | exceeded quota",
                "1 | it limits configmaps to 1, with 0 in use, and this maintenance needs 2 more"
            })
    void a_worker_is_not_cordoned_until_the_quota_has_room_for_all_snapshots(int limit, String message) {
        world.kubernetes.limitConfigMaps(limit);
        MachineScene.apply(world, spec -> {});

        awaitRefusal(message);
        assertNothingChanged();

        world.kubernetes.limitConfigMaps(2);
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1", "false, 0"})
    void a_dry_run_says_that_the_quota_is_too_small_and_still_shows_its_plan(boolean worker, int limit) {
        world.kubernetes.limitConfigMaps(limit);
        world.kubernetes.apply("patch", worker ? null : "cache-0", spec -> {
            spec.setNodeName(worker ? NODE : null);
            spec.setDryRun(true);
        });

        awaitRefusal("dry run: it would be refused: ");
        assertNothingChanged();
        assertFalse(world.kubernetes
                .get("patch")
                .orElseThrow()
                .getStatus()
                .getPlan()
                .isEmpty());

        world.kubernetes.limitConfigMaps(2);
        world.until(operator, "planned", () -> world.ready("patch").endsWith(Reason.Planned.name()));
    }

    @Test
    void an_automatic_maintenance_hands_no_shard_over_while_the_quota_has_room_for_one_snapshot_only()
            throws KubernetesException {
        world.kubernetes.limitConfigMaps(1);
        drain();

        world.until(operator, "refused", () -> world.ready(NODE).equals(REFUSED));

        assertEquals(List.of(NODE), world.kubernetes.names());
        assertEquals(0, world.cluster.changeCount());
    }

    @Test
    void a_maintenance_that_the_quota_refuses_can_be_given_up() {
        world.kubernetes.limitConfigMaps(1);
        MachineScene.apply(world, spec -> spec.setGiveUpWhenRefused(true));

        world.until(operator, "given up", () -> world.ready("patch").equals("False " + Reason.GivenUp));

        assertNothingChanged();
    }

    @Test
    void without_the_permission_to_list_quotas_the_second_pod_names_the_quota() {
        forbiddenCalls.add("quotas");
        world.kubernetes.limitConfigMaps(1);
        MachineScene.apply(world, spec -> {});

        awaitRefusal("exceeded quota");

        world.kubernetes.limitConfigMaps(2);
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void a_snapshot_that_is_to_be_replaced_stays_while_no_new_one_can_be_created() {
        world.kubernetes.apply("patch", "cache-4", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.copySnapshotByHand("earlier");
        MachineScene.leave(world, operator);
        refusedCalls.addAll(List.of("tryWrite", "createSnapshot"));

        world.kubernetes.apply("patch", "cache-4", spec -> spec.setOverwriteSnapshot(true));

        awaitRefusal("invalid: tryWrite");
        assertEquals(List.of("earlier"), world.kubernetes.snapshotNames());
    }

    /**
     * In this test, the dry run of the write succeeds and only the real write is refused. That happens when a policy
     * comes into force between the two requests.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "writeLease",
                "changeCordon",
                "createMaintenance",
                "createSnapshot",
                "mark",
                "sayDrainable",
                "event"
            })
    void each_refused_write_is_named_in_the_status_until_it_is_allowed(String call) {
        refusedCalls.add(call);
        MachineScene.apply(world, spec -> {});

        awaitRefusal("invalid: " + call);

        refusedCalls.clear();
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void a_refused_eviction_is_named_in_the_status() {
        refusedCalls.add("evict");
        MachineScene.apply(world, spec -> spec.setEvictPods(EvictPods.Always));

        awaitRefusal("invalid: evict");
    }

    @Test
    void refused_events_keep_no_pod_from_returning() {
        String before = world.state();
        MachineScene.enter(world, operator);
        refusedCalls.add("event");

        MachineScene.leave(world, operator);

        assertEquals(before, world.state());
    }

    @Test
    void a_cordon_that_cannot_be_taken_back_is_not_blamed_on_a_permission() {
        MachineScene.enter(world, operator);
        refusedCalls.add("changeCordon");

        MachineScene.leave(world, operator);

        assertEquals(
                List.of("ApiServerRefuses"),
                world.kubernetes.events().stream()
                        .filter(event -> event.message().contains("is not uncordoned"))
                        .map(Kubernetes.Event::reason)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"createMaintenance", "writeLease"})
    void an_automatic_maintenance_that_cannot_be_created_is_reported_on_the_controller(String call) {
        refusedCalls.add(call);

        assertThrows(KubernetesException.class, this::drain);

        assertEquals(List.of("automatic maintenance cannot start or end: invalid: " + call), controllerEvents());
    }

    @Test
    void a_readiness_gate_that_cannot_be_set_is_reported_on_the_controller() {
        world.tryingAgain().pods.declareGate("cache-1");
        refusedCalls.add("sayInService");

        MachineScene.turns(world, operator, 3);

        assertEquals(
                List.of("the readiness gate of pod cache-1 is not set: invalid: sayInService"), controllerEvents());
    }

    @Test
    void a_refused_finalizer_is_reported_by_an_event_with_the_sentence_of_the_webhook() {
        String sentence = "admission webhook \"guard.example.com\" denied the request: frozen";
        Status status = new StatusBuilder().withCode(403).withMessage(sentence).build();
        MachineScene.apply(world, spec -> {});

        new MissingPermissions(kubernetes, operator.memory())
                .failed(
                        world.kubernetes.get("patch").orElseThrow(),
                        new KubernetesClientException("Received: " + status, 403, status));

        String message = "the API server refuses to patch nodemaintenances: " + sentence + ". "
                + WriteRefusalReason.WEBHOOK.advice();
        assertEquals(List.of(EventReason.ApiServerRefuses.event(message, "1")), world.kubernetes.events());
    }

    private List<String> controllerEvents() {
        return world.kubernetes.controllerEvents().keySet().stream()
                .map(Kubernetes.Event::message)
                .toList();
    }

    private void drain() throws KubernetesException {
        world.pods.cordon(NODE);
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO, Optional.empty());
        AutomaticMaintenanceReconciler drains =
                new AutomaticMaintenanceReconciler(kubernetes, operator.memory(), settings, world.clock());
        List<WorkerDrainState> machines =
                List.of(new WorkerDrainState(NODE, true, Set.of(), Optional.empty(), Set.of()));
        drains.see(machines);
        drains.reconcile(
                InMemoryKubernetes.NAMESPACE,
                new AutomaticMaintenanceReconciler.Asking(Set.of("cache-0", "cache-4"), Set.of()),
                machines);
    }
}
