package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests held evictions that coincide with failures, with actions of people, and with other evictions. The operator runs
 * against a simulated cluster.
 */
class DisturbedEvictionsTest {
    private static final String NODE = "worker-0";

    private final SingleCluster w = SingleCluster.ofThreeWorkers();
    private final World world = w.world;
    private final Set<String> primaries = w.primaries();

    private Optional<String> ask(String pod) {
        return w.ask(pod, Disruption.Kind.EVICTION, false);
    }

    private boolean drainable(String pod) {
        return world.pods.find(pod).orElseThrow().leave().drainable();
    }

    /** Repeats the evictions every five seconds, as kubectl does, until each pod has been evicted once. */
    private void evictAll(String... pods) {
        List<String> left = new ArrayList<>(List.of(pods));
        w.until("evicted " + left, () -> {
            left.removeIf(pod -> w.evict(pod).isEmpty());
            w.seconds(4);
            return left.isEmpty();
        });
    }

    /**
     * Repeats a refused eviction for longer than the operator remembers a single eviction request, and returns the last
     * refusal.
     */
    private String refusedForLong(String pod) {
        String refusal = "";
        for (int i = 0; i < (SingleCluster.REQUEST_FOR.toSeconds() + 20) / 5; i++) {
            refusal = ask(pod).orElseThrow();
            w.seconds(5);
        }
        return refusal;
    }

    private void cordonIf(boolean drain) {
        if (drain) {
            world.pods.cordon(NODE);
        }
    }

    private void assertRestored() {
        world.pods.uncordon(NODE);
        w.untilRestored();
        assertEquals(primaries, w.primaries());
    }

    @Test
    void both_copies_of_a_shard_that_are_asked_at_once_leave_one_after_the_other() {
        evictAll("cache-0", "cache-3");
        w.untilRestored();
    }

    @Test
    void all_pods_that_are_asked_at_once_leave() {
        evictAll(world.pods.known().toArray(String[]::new));
        w.untilRestored();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_released_pod_is_held_again_when_the_other_copy_of_its_shard_fails(boolean drain) {
        cordonIf(drain);
        ask("cache-0");
        w.until("released", () -> drainable("cache-0"));
        world.foreignHands();
        w.namespace.cluster("cache").fail("cache-3");
        w.seconds(30);
        refusedForLong("cache-0");
        world.cluster.restart("cache-3");
        evictAll("cache-0");
        assertRestored();
    }

    @Test
    void a_worker_with_a_crashing_replica_is_drained() {
        world.cluster.kill("cache-4");
        w.seconds(20);
        world.pods.cordon(NODE);
        evictAll("cache-0", "cache-4");
        assertRestored();
    }

    @Test
    void a_replica_that_crashes_during_the_drain_does_not_hold_it_up() {
        world.pods.cordon(NODE);
        w.on(NODE).forEach(this::ask);
        w.seconds(3);
        world.cluster.kill("cache-4");
        evictAll("cache-0", "cache-4");
        assertRestored();
    }

    @Test
    void an_eviction_that_turns_into_a_drain_completes() {
        ask("cache-0");
        w.seconds(3);
        world.pods.cordon(NODE);
        evictAll("cache-0", "cache-4");
        world.pods.uncordon(NODE);
        w.untilRestored();
        // A pod that was evicted without a drain stays on its new worker. The operator therefore changes roles, so that
        // each worker has one primary.
        assertEquals(
                3, w.primaries().stream().map(world.pods::machineOf).distinct().count());
    }

    @Test
    void a_drain_that_turns_into_an_eviction_completes() {
        world.pods.cordon(NODE);
        ask("cache-0");
        w.seconds(3);
        world.pods.uncordon(NODE);
        evictAll("cache-0");
        assertRestored();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_persons_maintenance_of_the_pod_releases_it_and_outlives_the_request(boolean drain) {
        world.kubernetes.apply("mine", "cache-0", spec -> {});
        cordonIf(drain);
        evictAll("cache-0");
        w.seconds(30);
        world.pods.uncordon(NODE);
        w.until("only the person's", () -> world.kubernetes.names().equals(List.of("mine")));
        assertFalse(w.primaries().contains("cache-0"));
        world.kubernetes.delete("mine");
        assertRestored();
    }

    @Test
    void a_persons_maintenance_of_the_worker_serves_the_drain_alone() {
        world.kubernetes.apply("mine", null, spec -> spec.setNodeName(NODE));
        w.until("cordoned", () -> world.pods.cordoned(NODE));
        evictAll("cache-0", "cache-4");
        assertTrue(world.kubernetes.names().stream().allMatch(name -> name.startsWith("mine")));
        world.kubernetes.delete("mine");
        w.untilRestored();
        assertEquals(primaries, w.primaries());
    }

    @Test
    void a_persons_maintenance_of_the_other_copy_holds_the_eviction_until_it_ends() {
        world.kubernetes.apply("mine", "cache-3", spec -> {});
        w.until("in maintenance", () -> drainable("cache-3"));
        ask("cache-0");
        w.seconds(30);
        world.kubernetes.delete("mine");
        evictAll("cache-0");
        assertRestored();
    }

    @Test
    void a_declined_maintenance_holds_the_drain_and_says_so_until_the_next_cordon() {
        world.pods.cordon(NODE);
        ask("cache-0");
        w.until("released", () -> drainable("cache-0"));
        world.kubernetes.delete(NODE);
        w.until("gone", () -> world.kubernetes.names().isEmpty());
        assertTrue(refusedForLong("cache-0").contains("someone has deleted"));
        assertEquals(primaries, w.primaries());
        assertRestored();
        w.seconds(3);
        world.pods.cordon(NODE);
        evictAll("cache-0", "cache-4");
    }

    @Test
    void a_second_drain_waits_for_the_pods_that_cannot_leave_the_first_worker_and_then_completes() {
        w.on(NODE).forEach(pod -> world.pods.scheduler().bind(pod, NODE));
        world.pods.cordon(NODE);
        evictAll("cache-0", "cache-4");
        world.pods.cordon("worker-2");
        ask("cache-3");
        w.seconds(30);
        world.pods.uncordon(NODE);
        evictAll("cache-2", "cache-3");
        world.pods.uncordon("worker-2");
        assertRestored();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 11})
    void a_drain_completes_although_the_operator_restarts_again_and_again(int period) {
        world.pods.cordon(NODE);
        w.until("drained", () -> {
            w.restartOperator();
            w.on(NODE).forEach(w::evict);
            w.seconds(period);
            return w.on(NODE).isEmpty();
        });
        assertRestored();
    }
}
