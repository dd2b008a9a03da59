package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Disturbances;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the operator allows a pod to stop ("releases" it), and when it takes that permission back. The operator
 * runs against a simulated cluster, in which cache-0 is the primary of cache-3.
 */
class ReleaseTest {

    private static final Disruption.Kind EVICTION = Disruption.Kind.EVICTION;

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 3, 1, 4, 2, 5));
    private final WatchedCluster cache = namespace.cluster("cache");
    private final Activities activities = new Activities(namespace);
    private final Disturbances disturbances = new Disturbances(namespace);

    private Activity evict(String pod, boolean drain) {
        return drain
                ? activities.reboot(namespace.pods.machineOf(pod), 5)
                : activities.evict(List.of(pod), Activities.RETRY);
    }

    /**
     * Starts a disturbance, such as a server that stops answering, and tries to evict the pod. Checks that the webhook
     * refuses for the first 24 seconds, and that the pod is evicted in the end.
     */
    private void assertHeldDuring(Activity disturbance, String pod, boolean drain) {
        namespace.start(disturbance);
        namespace.start(evict(pod, drain));
        namespace.seconds(24);
        assertFalse(namespace.wasEvicted(pod));
        namespace.finish(300);
        assertTrue(namespace.wasEvicted(pod));
    }

    /**
     * Drains the pod's worker until the operator allows the pod to stop. A PodDisruptionBudget prevents the eviction
     * itself.
     */
    private void release(String pod) {
        Activity drain = activities.drainAgainstBudget(namespace.pods.machineOf(pod));
        namespace.start(drain);
        namespace.within(30, "the release", () -> namespace.isDrainable(pod));
        namespace.cancel(drain);
    }

    private String ready(String name) {
        return namespace.world.ready(name);
    }

    @Test
    void a_held_primary_stays_while_one_of_two_operator_pods_is_frozen() {
        namespace.operators.replicas(2);
        namespace.operators.failOpen(() -> false);
        namespace.start(Activity.pause(3).then(disturbances.freezeOperator(1, 20)));
        assertHeldDuring(disturbances.delayCopy("cache-3", 30), "cache-0", true);
    }

    @Test
    void the_other_stateful_set_of_the_cluster_fails_closed_before_the_release_and_until_the_end() {
        namespace.pods.ownStatefulSet("cache-3");
        namespace.operators.replicas(2);
        namespace.operators.get(1).lag(3);
        namespace.operators.failOpen(() -> false);
        release("cache-0");

        for (int second = 0; second < 10; second++) {
            assertEquals(
                    List.of("cache", "other"),
                    namespace.operators.failingClosed().stream()
                            .map(FailClosedWorkload::name)
                            .sorted()
                            .toList());
            namespace.second();
        }
        namespace.pods.uncordon("worker-0");
        namespace.finish(600);
        assertEquals(Set.of(), namespace.operators.failingClosed());
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void a_silent_primary_that_announces_its_service_is_held(boolean drain, boolean ownStatefulSet) {
        cache.servers.announce("cache-0", "172.30.0.1");
        if (ownStatefulSet) {
            namespace.pods.ownStatefulSet("cache-0");
        }
        assertHeldDuring(disturbances.silence("cache-0", 25), "cache-0", drain);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_silent_replica_that_announces_its_service_leaves_because_all_primaries_answer(boolean drain) {
        cache.servers.announce("cache-3", "172.30.0.1");
        namespace.start(disturbances.silence("cache-3", 600));
        namespace.start(evict("cache-3", drain));
        namespace.within(30, "the eviction", () -> namespace.wasEvicted("cache-3"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_replica_of_a_primary_that_cannot_save_is_held(boolean drain) {
        assertHeldDuring(disturbances.failSave("cache-0", 25), "cache-3", drain);
    }

    @Test
    void the_replica_of_another_shard_leaves_while_that_primary_has_its_own() {
        cache.servers.failSave("cache-0");
        namespace.start(evict("cache-4", false));
        namespace.within(30, "the eviction", () -> namespace.wasEvicted("cache-4"));
    }

    @Test
    void no_pod_leaves_while_a_primary_without_a_replica_cannot_save() {
        cache.fail("cache-3");
        cache.servers.failSave("cache-0");
        namespace.start(evict("cache-4", false));
        namespace.seconds(60);
        assertTrue(namespace.takeRefusals().get("cache-4").contains("BGSAVE"));
        assertFalse(namespace.wasEvicted("cache-4"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_replica_of_a_terminating_primary_is_held(boolean drain) {
        assertHeldDuring(disturbances.terminate("cache-0", 25), "cache-3", drain);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_release_lets_no_pod_go_that_a_person_has_promoted_under_their_lease(boolean atOnce) {
        release("cache-0");
        namespace.start(disturbances.blockMaintenances(600));
        namespace.pods.uncordon("worker-0");
        namespace.seconds(5);
        namespace.operators.get(0).freeze(atOnce);
        namespace.start(disturbances.failOver("cache-0"));
        namespace.within(30, "the failover", () -> cache.ownsSlots("cache-0"));
        namespace.seconds(2);
        namespace.operators.get(0).freeze(false);

        assertEquals(atOnce, namespace.isDrainable("cache-0"));
        assertFalse(namespace.stop("cache-0", EVICTION));
    }

    @Test
    void the_other_operator_pod_refuses_a_needed_pod_while_the_lease_of_a_frozen_one_lasts() {
        namespace.operators.replicas(2);
        release("cache-3");
        namespace.operators.get(0).freeze(true);
        cache.fail("cache-0");

        // The test asks twice, because the two operator pods receive the calls in turn.
        for (int call = 0; call < 2; call++) {
            assertFalse(namespace.stop("cache-3", EVICTION));
        }
        namespace.within(2, "the withdrawal", () -> !namespace.isDrainable("cache-3"));
    }

    @Test
    void a_replica_that_becomes_the_last_copy_loses_its_label_while_the_nodes_disagree() {
        release("cache-3");
        cache.servers.deafen("cache-5", true);
        namespace.start(disturbances.failOver("cache-4"));
        namespace.within(30, "the disagreement", () -> ready("worker-3-cache-3").endsWith("WaitingForViews"));
        assertTrue(namespace.isDrainable("cache-3"));

        cache.fail("cache-0");
        namespace.within(1, "the withdrawal", () -> !namespace.isDrainable("cache-3"));
    }

    @Test
    void a_release_ends_when_its_maintenance_is_removed_by_force() {
        release("cache-0");
        namespace.start(disturbances.blockMaintenances(600));
        namespace.kubernetes.names().forEach(namespace.kubernetes::released);

        assertFalse(namespace.stop("cache-0", EVICTION));
        namespace.within(2, "the withdrawal", () -> !namespace.isDrainable("cache-0"));
    }

    @Test
    void a_release_ends_with_the_annotation() {
        release("cache-0");
        namespace.protect(false);
        namespace.pods.uncordon("worker-0");
        namespace.finish(120);
    }

    @Test
    void a_stale_cache_lets_no_successor_go_for_its_predecessor() {
        release("cache-0");
        namespace.operators.get(0).lag(600);
        namespace.operators.get(0).freeze(true);
        namespace.delete("cache-0");
        namespace.seconds(20);
        namespace.operators.get(0).freeze(false);

        assertFalse(namespace.stop("cache-0", EVICTION));
    }

    @Test
    void a_pod_takes_nothing_over_while_an_admitted_eviction_may_be_under_way() {
        namespace.kubernetes.apply("patch", "cache-0", spec -> {});
        namespace.within(30, "the release", () -> namespace.isDrainable("cache-0"));
        Activity drain = activities.drainAgainstBudget("worker-0");
        namespace.start(drain);
        namespace.second();
        namespace.cancel(drain);
        namespace.pods.uncordon("worker-0");
        namespace.kubernetes.delete("patch");

        namespace.seconds(12);
        assertFalse(cache.ownsSlots("cache-0"));
        namespace.finish(60);
        assertTrue(cache.ownsSlots("cache-0"));
    }

    @Test
    void the_label_of_a_person_stays_and_lets_a_primary_in_maintenance_go() {
        namespace.start(activities.drainAgainstBudget("worker-0"));
        namespace.within(30, "the mark", () -> namespace.pods.marks().containsKey("cache-0"));
        cache.servers.cutLink("cache-3", true);
        namespace.pods.label("cache-0", true);
        namespace.seconds(20);

        assertTrue(cache.ownsSlots("cache-0") && namespace.isDrainable("cache-0"));
        assertEquals(Map.of(), namespace.takeRefusals());
    }

    @Test
    void the_replica_of_a_primary_with_that_label_is_held() {
        namespace.pods.label("cache-0", true);
        namespace.start(evict("cache-3", false));
        namespace.seconds(30);
        assertTrue(namespace.takeRefusals().get("cache-3").contains("redis-maintenance.dev/drainable"));
    }

    @Test
    void a_drained_worker_is_not_ready_while_its_volume_may_hold_the_last_copy() {
        namespace.pods.scheduler().bind("cache-0", "worker-0");
        namespace.start(activities.maintain("worker-0", true, 600));
        namespace.within(60, "the drain", () -> namespace.wasEvicted("cache-0"));
        namespace.seconds(20);
        assertEquals("True InMaintenance", ready("patch-worker-0"));

        cache.fail("cache-3");
        namespace.seconds(2);
        assertEquals("False LastCopy", ready("patch-worker-0"));
        namespace.seconds(60);
        assertEquals("False LastCopy", ready("patch-worker-0"));

        cache.servers.restart("cache-3");
        namespace.within(30, "the release", () -> namespace.isReleased("patch-worker-0"));
    }

    @ParameterizedTest
    @CsvSource({"worker-3, False LastCopy", "worker-9, True InMaintenance"})
    void a_volume_counts_also_if_its_pod_has_left_before_the_maintenance(String worker, String expected) {
        namespace.addWorker("worker-9");
        namespace.pods.scheduler().bind("cache-3", "worker-3");
        namespace.pods.cordon("worker-3");
        namespace.delete("cache-3");
        namespace.seconds(20);
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName(worker));
        namespace.within(10, "the release", () -> namespace.isReleased("patch"));

        cache.fail("cache-0");
        namespace.seconds(2);
        assertEquals(expected, ready("patch"));
    }

    @Test
    void a_worker_that_stays_for_the_volume_of_a_pending_pod_names_the_server_to_bring_back() {
        new SimulatedStatefulSets(namespace).add(cache, SimulatedStatefulSets.Template.PLAIN);
        namespace.pods.scheduler().bind("cache-3", "worker-3");
        namespace.pods.cordon("worker-3");
        namespace.delete("cache-3");
        cache.fail("cache-0");
        namespace.seconds(20);
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-3"));
        namespace.seconds(5);

        String message =
                namespace.condition("patch", ConditionType.Ready).orElseThrow().getMessage();
        assertTrue(message.endsWith("kubectl describe pod cache-0 -n cache"), message);
    }

    @Test
    void the_maintenance_of_a_crashed_replica_does_not_end_before_its_successor_has_started_and_joined() {
        namespace.pods.withoutVolume("cache-3");
        cache.fail("cache-3");
        namespace.seconds(20);
        namespace.kubernetes.apply("repair", "cache-3", spec -> {});
        namespace.within(10, "the release", () -> namespace.isReleased("repair"));
        namespace.pods.scheduler().startsIn("cache-3", 20);
        namespace.delete("cache-3");
        namespace.seconds(5);

        namespace.kubernetes.delete("repair");
        namespace.finish(120);

        assertEquals(Optional.of("cache-0"), cache.servers.primaryOf("cache-3"));
    }

    @Test
    void the_update_of_a_stalled_cluster_takes_no_second_replica_before_the_first_has_a_copy() {
        cache.servers.trouble("cache-0", ServerException.Kind.Refused, "ERR max number of clients reached");
        namespace.neverReplicates("cache-5");
        namespace.start(activities.update(cache));
        namespace.seconds(200);

        assertEquals(List.of("cache-5"), namespace.pods.scheduler().evictions());
        assertTrue(namespace.takeRefusals().get("cache-4").contains("pod cache-5 goes first, and is stuck"));

        namespace.kubernetes.change("cache-5", spec -> spec.setSkipShardsRestore(true));
        namespace.seconds(200);
        assertEquals(List.of("cache-5"), namespace.pods.scheduler().evictions());
        assertTrue(namespace.takeRefusals().get("cache-4").contains("until cache-5 has a copy"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void another_program_at_the_configured_port_does_not_release_a_primary(boolean drain) {
        cache.topology
                .pods()
                .forEach(pod -> cache.servers.trouble(pod, ServerException.Kind.NotRedis, "HTTP/1.1 400 Bad Request"));
        namespace.start(evict("cache-0", drain));
        namespace.seconds(90);
        assertTrue(namespace.takeRefusals().get("cache-0").contains("ServerUnsupported"));
    }
}
