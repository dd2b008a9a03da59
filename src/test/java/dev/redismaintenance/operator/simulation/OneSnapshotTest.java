package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a pod has only one snapshot (the record of its original role) when two drains hit it in a row. The first
 * drain moves cache-0 from worker-0 to another worker, which is then drained too.
 */
class OneSnapshotTest {

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final Activities activities = new Activities(namespace);
    private final WatchedCluster cache = namespace.cluster("cache");

    private List<Snapshot> snapshots() {
        return namespace.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE).stream()
                .filter(s -> s.podLabel().equals("cache-0"))
                .toList();
    }

    private String drainHome() {
        namespace.addWorker("worker-3");
        namespace.start(activities.drain("worker-0"));
        namespace.finishActivities(30);
        namespace.seconds(20);
        return namespace.pods.machineOf("cache-0");
    }

    private void maintainPod() {
        namespace.kubernetes.apply("mine", "cache-0", spec -> {});
        namespace.within(30, "the release", () -> namespace.isReleased("mine"));
    }

    @Test
    void the_renewed_snapshot_keeps_the_role_and_the_home_of_the_first_one() {
        String visited = drainHome();
        maintainPod();
        assertEquals(1, snapshots().size());
        Snapshot renewed = snapshots().get(0);
        assertEquals(Role.PRIMARY, renewed.placement().orElseThrow().own().role());
        assertEquals(Optional.of("worker-0"), renewed.placement().orElseThrow().machine());
        assertEquals(
                List.of("worker-0", visited),
                renewed.requests().stream()
                        .map(entry -> entry.worker().orElseThrow())
                        .toList());
    }

    @Test
    void a_request_that_ends_before_the_first_one_puts_the_pod_back_into_service_without_a_failover() {
        drainHome();
        maintainPod();
        namespace.kubernetes.change("mine", spec -> spec.setMode(Mode.Off));
        namespace.within(
                30,
                "its end",
                () -> namespace
                        .condition("mine", ConditionType.Ready)
                        .filter(ready -> ready.getReason().equals(Reason.Restored.name()))
                        .isPresent());
        assertFalse(namespace.pods.marks().containsKey("cache-0"));
        assertEquals(Role.REPLICA, cache.servers.role("cache-0"));
        assertEquals(1, snapshots().get(0).requests().size());
        namespace.kubernetes.delete("mine");
        namespace.pods.uncordon("worker-0");
        namespace.finish(200);
    }

    @Test
    void the_last_request_restores_the_role_if_the_first_one_has_gone() {
        drainHome();
        maintainPod();
        namespace.kubernetes.delete("worker-0-cache-0");
        namespace.within(
                30,
                "its end",
                () -> namespace.kubernetes.get("worker-0-cache-0").isEmpty());
        assertTrue(namespace.isReleased("mine"));
        namespace.kubernetes.delete("mine");
        namespace.within(60, "the failback", () -> cache.servers.role("cache-0") == Role.PRIMARY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_request_that_arrives_when_only_the_snapshot_is_left_does_not_leave_it_behind(boolean refused) {
        maintainPod();
        namespace.kubernetes.delete("mine");
        namespace.within(
                60, "the removal of the label", () -> !namespace.pods.marks().containsKey("cache-0"));
        assertEquals(1, snapshots().size());
        if (refused) {
            cache.fail("cache-3");
        }
        namespace.kubernetes.apply("next", "cache-0", spec -> spec.setDemoteNode(true));
        namespace.seconds(20);
        assertEquals(!refused, namespace.isReleased("next"));
        namespace.kubernetes.delete("next");
        namespace.within(
                60,
                "both ends",
                () -> namespace.kubernetes.get("mine").isEmpty()
                        && namespace.kubernetes.get("next").isEmpty());
        assertEquals(List.of(), snapshots());
    }

    @Test
    void a_snapshot_that_a_killed_operator_had_replaced_is_deleted() {
        drainHome();
        ConfigMap first = namespace.kubernetes.map(snapshots().get(0).name());
        maintainPod();
        String renewed = snapshots().get(0).name();
        namespace.kubernetes.put(first);
        namespace.seconds(12);
        assertEquals(List.of(renewed), snapshots().stream().map(Snapshot::name).toList());
    }

    @Test
    void two_snapshots_of_version_0_2_0_become_one_and_both_maintenances_end_as_recorded() throws KubernetesException {
        String visited = drainHome();
        ConfigMap first = namespace.kubernetes.map(snapshots().get(0).name());
        namespace.start(activities.drain(visited));
        namespace.within(30, "the release", () -> namespace.isDrainable("cache-0"));
        Snapshot renewed = snapshots().get(0);
        Placement was = renewed.placement().orElseThrow();
        ClusterView view = new ClusterOverview(namespace.kubernetes, cache.servers, Runnable::run)
                .look(InMemoryKubernetes.NAMESPACE, pod -> true)
                .view();
        // Imitate operator version 0.2.0, which took a second snapshot of the pod in the second drain. That snapshot
        // recorded the pod as a replica, although it was originally a primary.
        Placement second =
                Placement.of(view, was.node(), "cache-0", was.activation(), was.takenBy(), was.takenAt(), "");
        namespace.kubernetes.put(
                SnapshotMap.of(InMemoryKubernetes.NAMESPACE, renewed.name(), SnapshotMap.MAINTENANCE, second));
        namespace.kubernetes.put(first);
        assertEquals(2, snapshots().size());

        namespace.within(15, "the merge", () -> snapshots().size() == 1);
        assertEquals(2, snapshots().get(0).requests().size());
        namespace.finishActivities(60);
        List.of("worker-0", visited).forEach(namespace.pods::uncordon);
        namespace.finish(300);
        assertEquals(Role.PRIMARY, cache.servers.role("cache-0"));
    }
}
