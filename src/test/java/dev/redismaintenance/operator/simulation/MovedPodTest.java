package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.InMemoryKubernetes.NAMESPACE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.NODE;
import static dev.redismaintenance.operator.simulation.world.MachineScene.applyNode;
import static dev.redismaintenance.operator.simulation.world.MachineScene.enter;
import static dev.redismaintenance.operator.simulation.world.MachineScene.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.GateAnswer;
import dev.redismaintenance.api.GateStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a pod that moves to another worker during its maintenance. The tests check which of the two workers the
 * operator's safety checks then expect to go down. The cluster is simulated.
 */
class MovedPodTest {
    private static final String READY = "True InMaintenance";
    private static final String NEW_WORKER = "worker-2";

    private World world;
    private MaintenanceLoop operator;

    /**
     * Puts a primary without a replica on the worker, together with a replica of another shard. Only two primaries own
     * slots during the maintenance, and a majority needs both.
     */
    private void startWithLonePrimary() {
        start(Topology.of(List.of(0, 1, 1), 0)
                .onMachine(NODE, "cache-0", "cache-3")
                .onMachine("worker-1", "cache-1", "cache-4")
                .onMachine(NEW_WORKER, "cache-2"));
    }

    /** Gives each pod its own worker. The replica of cache-2 is cache-5. */
    private void startWithOnePodPerWorker() {
        start(Topology.of(3, 1, 0)
                .onMachine(NODE, "cache-3")
                .onMachine("worker-1", "cache-1")
                .onMachine(NEW_WORKER, "cache-2")
                .onMachine("worker-3", "cache-0")
                .onMachine("worker-4", "cache-4")
                .onMachine("worker-5", "cache-5"));
    }

    private void start(Topology topology) {
        world = new World(topology);
        operator = world.operator();
    }

    /**
     * Creates the maintenance of one pod as a child of a worker's maintenance. Two operator pods can do this at the
     * same time for two different workers.
     */
    private void createChild(String owner, String pod) {
        NodeMaintenance resource = world.kubernetes.get(owner).orElseThrow();
        world.kubernetes.createMaintenance(
                Children.make(resource, pod, false, world.kubernetes.maintenances(NAMESPACE)));
    }

    /** Reconciles only these resources for a minute, so that all other maintenances make no progress. */
    private void reconcileOnly(String... names) throws KubernetesException {
        for (int second = 0; second < 60; second++) {
            world.reconcile(operator, names);
            world.pass();
        }
    }

    private void startTwoMaintenancesTogether() throws KubernetesException {
        for (String owner : List.of("patch", "second")) {
            applyNode(world, owner, NODE, spec -> {});
            createChild(owner, "cache-0");
        }
        reconcileOnly("patch-cache-0", "second-cache-0");
        assertReady("patch-cache-0", "second-cache-0");
    }

    private void evictToNewWorker(String pod) {
        world.pods.scheduler().fitsOnly(pod, NEW_WORKER);
        world.pods.scheduler().evictUnneeded(pod);
        for (int second = 0; second < 10; second++) {
            world.pass();
        }
        assertEquals(NEW_WORKER, world.pods.machineOf(pod));
    }

    private void assertReady(String... names) {
        for (String name : names) {
            assertEquals(READY, world.ready(name), name + ": " + world.message(name));
        }
    }

    private void assertDrainable(String pod) {
        assertTrue(world.pods.marks().get(pod).drainable(), pod);
    }

    private void assertDrainEnds() {
        world.untilReady(operator, "patch", Reason.InMaintenance);
        turns(world, operator, 20);
        assertReady("patch", "patch-cache-0", "patch-cache-3");
        assertDrainable("cache-3");
    }

    /**
     * Finds out whether the operator counts the worker with the primary of cache-5 as one that may be shut down. If it
     * does, a dry run for the replica cache-5 is refused, because their shard would have no copy left.
     */
    private void assertRedundancyCheckOfLastCopy(GateAnswer expected) throws KubernetesException {
        world.kubernetes.apply("probe", "cache-5", spec -> spec.setDryRun(true));
        reconcileOnly("probe");
        GateStatus check = world.kubernetes.get("probe").orElseThrow().getStatus().getGates().stream()
                .filter(gate -> gate.getName().equals(GateName.RedundancyKept.name()))
                .findFirst()
                .orElseThrow();
        assertEquals(expected, check.getVerdict(), check.getMessage());
    }

    private int toleranceInMaintenance(String name) {
        return world.kubernetes
                .get(name)
                .orElseThrow()
                .getStatus()
                .getFailureTolerance()
                .getInMaintenance();
    }

    @Test
    void two_maintenances_of_one_worker_that_start_together_do_not_wait_for_each_other() throws KubernetesException {
        startWithLonePrimary();
        startTwoMaintenancesTogether();
        assertDrainEnds();
        assertReady("second");
    }

    @Test
    void a_slow_second_pod_follows_after_the_first_has_moved() throws KubernetesException {
        startWithLonePrimary();
        applyNode(world, "patch", NODE, spec -> {});
        createChild("patch", "cache-0");
        reconcileOnly("patch-cache-0");
        evictToNewWorker("cache-0");
        assertDrainEnds();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_drain_ends_when_two_maintenances_of_the_worker_share_the_pod_that_has_moved(boolean restart)
            throws KubernetesException {
        startWithLonePrimary();
        startTwoMaintenancesTogether();
        evictToNewWorker("cache-0");
        operator = restart ? world.operator() : operator;
        assertDrainEnds();
        assertReady("second", "second-cache-3");
    }

    @Test
    void a_second_maintenance_of_the_same_worker_takes_ready_from_no_pod_when_one_moves() {
        startWithLonePrimary();
        enter(world, operator);
        applyNode(world, "second", NODE, spec -> {});
        world.untilReady(operator, "second", Reason.InMaintenance);
        evictToNewWorker("cache-0");
        turns(world, operator, 20);
        assertReady("patch", "patch-cache-0", "patch-cache-3", "second", "second-cache-0", "second-cache-3");
        assertDrainable("cache-0");
        assertDrainable("cache-3");
    }

    @Test
    void the_failure_tolerance_of_both_maintenances_counts_the_primary_on_the_new_worker() {
        startWithOnePodPerWorker();
        enter(world, operator);
        applyNode(world, "second", NODE, spec -> {});
        world.untilReady(operator, "second", Reason.InMaintenance);
        evictToNewWorker("cache-3");
        turns(world, operator, 20);
        assertEquals(1, toleranceInMaintenance("patch-cache-3"));
        assertEquals(1, toleranceInMaintenance("second-cache-3"));
    }

    @Test
    void a_maintenance_that_outlives_the_one_that_took_the_snapshot_does_not_release_the_new_worker()
            throws KubernetesException {
        startWithOnePodPerWorker();
        world.kubernetes.apply("first", "cache-3", spec -> {});
        world.untilReady(operator, "first", Reason.InMaintenance);
        enter(world, operator);
        world.kubernetes.delete("first");
        evictToNewWorker("cache-3");
        turns(world, operator, 20);
        assertReady("patch", "patch-cache-3");
        assertEquals(1, toleranceInMaintenance("patch-cache-3"));
        assertRedundancyCheckOfLastCopy(GateAnswer.Passed);
    }

    @Test
    void a_pod_that_moves_before_its_snapshot_is_taken_does_not_release_the_new_worker() throws KubernetesException {
        startWithOnePodPerWorker();
        applyNode(world, "patch", NODE, spec -> {});
        createChild("patch", "cache-3");
        evictToNewWorker("cache-3");
        world.untilReady(operator, "patch-cache-3", Reason.InMaintenance);
        assertEquals(1, toleranceInMaintenance("patch-cache-3"));
        assertRedundancyCheckOfLastCopy(GateAnswer.Passed);
    }

    @Test
    void a_replica_on_the_new_worker_is_not_avoided_in_a_handover() {
        // cache-0 has two replicas, and the operator prefers the replica in another zone.
        start(Topology.of(List.of(2, 1, 1), 0)
                .onMachine(NODE, "cache-5")
                .onMachine("worker-9", "cache-0")
                .onMachine(NEW_WORKER, "cache-6")
                .inZone("a", "cache-0", "cache-3")
                .inZone("b", "cache-6"));
        applyNode(world, "patch", NODE, spec -> spec.setEvictHaReplica(false));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        evictToNewWorker("cache-5");
        turns(world, operator, 20);
        world.kubernetes.apply("primary", "cache-0", spec -> {});
        world.untilReady(operator, "primary", Reason.InMaintenance);
        assertEquals(Role.PRIMARY, world.cluster.role("cache-6"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_later_maintenance_of_the_new_worker_releases_it(boolean firstEnds) throws KubernetesException {
        startWithOnePodPerWorker();
        enter(world, operator);
        evictToNewWorker("cache-3");
        applyNode(world, "later", NEW_WORKER, spec -> {});
        createChild("later", "cache-3");
        if (firstEnds) {
            world.kubernetes.delete("patch");
        }
        reconcileOnly("patch", "patch-cache-3", "later-cache-3");
        assertReady("later-cache-3");
        assertEquals(0, toleranceInMaintenance("later-cache-3"));
        assertRedundancyCheckOfLastCopy(GateAnswer.Refused);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_later_maintenance_of_the_pod_releases_the_new_worker(boolean restart) throws KubernetesException {
        startWithOnePodPerWorker();
        enter(world, operator);
        evictToNewWorker("cache-3");
        world.kubernetes.apply("later", "cache-3", spec -> {});
        world.untilReady(operator, "later", Reason.InMaintenance);
        turns(world, operator, 20);
        assertEquals(0, toleranceInMaintenance("later"));
        operator = restart ? world.operator() : operator;
        assertRedundancyCheckOfLastCopy(GateAnswer.Refused);
    }

    @Test
    void a_later_maintenance_is_not_ready_if_the_cluster_needs_the_new_worker() {
        startWithLonePrimary();
        enter(world, operator);
        evictToNewWorker("cache-0");
        world.kubernetes.apply("later", "cache-0", spec -> {});
        turns(world, operator, 20);
        assertEquals("False NoLongerSafe", world.ready("later"), world.message("later"));
    }

    @Test
    void a_later_maintenance_does_not_release_a_needed_worker_when_its_pod_is_deleted() {
        startWithLonePrimary();
        enter(world, operator);
        evictToNewWorker("cache-0");
        world.kubernetes.apply("later", "cache-0", spec -> {});
        turns(world, operator, 20);
        world.pods.delete("cache-0");
        turns(world, operator, 20);
        turns(world, world.operator(), 20);
        assertEquals("False NoLongerSafe", world.ready("later"), world.message("later"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_worker_counts_as_gone_while_the_pod_of_a_joined_maintenance_runs_nowhere(boolean deletedBefore)
            throws KubernetesException {
        start(Topology.of(3, 1, 0).onMachine(NEW_WORKER, "cache-2", "cache-3"));
        world.kubernetes.apply("first", "cache-3", spec -> {});
        world.untilReady(operator, "first", Reason.InMaintenance);
        if (deletedBefore) {
            world.pods.delete("cache-3");
        }
        world.kubernetes.apply("later", "cache-3", spec -> {});
        world.untilReady(operator, "later", Reason.InMaintenance);
        world.kubernetes.delete("first");
        world.pods.delete("cache-3");
        turns(world, operator, 20);
        assertReady("later");
        assertRedundancyCheckOfLastCopy(GateAnswer.Refused);
    }
}
