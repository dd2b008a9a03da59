package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests rolling updates of a StatefulSet, in which the webhook refuses the deletion of each pod until the pod can
 * safely stop. The cluster is simulated.
 */
class RollingUpdateTest {
    private final SingleCluster k = SingleCluster.ofThreeWorkers();
    private final World world = k.world;

    private void makePrimary(SingleCluster in, String replica) {
        in.world.cluster.personFailsOver(replica);
        in.until(replica + " is primary", () -> in.primaries().contains(replica));
        in.seconds(10);
        in.promotions.clear();
    }

    @Test
    void each_pod_is_replaced_when_it_serves_nothing_and_the_roles_return() {
        String before = world.state();
        world.pods.template("v2");
        k.until("updated", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
        assertEquals(6, world.pods.scheduler().evictions().size());
        assertEquals(6, k.promotions.size());
    }

    @Test
    void a_primary_that_is_updated_first_gets_its_role_back_only_when_its_replica_has_its_turn() {
        makePrimary(k, "cache-5");
        String before = world.state();
        world.pods.template("v2");
        k.until(
                "cache-3 is replaced",
                () -> !k.updateStep() && world.pods.scheduler().evictions().contains("cache-3"));
        assertEquals("False WaitingForUpdate", world.ready("cache-5"));
        assertTrue(k.primaries().contains("cache-2"));
        k.until("updated", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
        assertEquals(
                List.of("cache-2", "cache-5"),
                k.promotions.stream()
                        .filter(Set.of("cache-2", "cache-5")::contains)
                        .toList());
    }

    @Test
    void the_next_pod_is_held_until_the_previous_one_is_in_sync() {
        world.pods.template("v2");
        k.until("updated", () -> {
            int replaced = world.pods.scheduler().evictions().size();
            List<String> behind = world.pods.known().stream()
                    .filter(pod ->
                            !world.cluster.up(pod) || (!k.primaries().contains(pod) && !world.cluster.inSync(pod)))
                    .toList();
            boolean done = k.updateStep();
            List<String> now = world.pods.scheduler().evictions();
            assertTrue(now.size() == replaced || Set.of(now.get(replaced)).containsAll(behind), behind::toString);
            return done;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_rollback_at_any_pod_ends_with_the_roles_from_before(int replaced) {
        makePrimary(k, "cache-5");
        String before = world.state();
        world.pods.template("v2");
        k.until(
                "partly updated",
                () -> !k.updateStep() && world.pods.scheduler().evictions().size() == replaced);
        world.pods.template("v1");
        k.until("rolled back", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
    }

    @Test
    void an_update_that_never_starts_stops_at_its_first_pod_and_is_rolled_back() {
        makePrimary(k, "cache-5");
        String before = world.state();
        world.pods.template("bad");
        world.pods.scheduler().fitsOnly("cache-5", "nowhere");
        for (int i = 0; i < 200; i++) {
            k.updateStep();
            k.second();
        }
        assertEquals(List.of("cache-5"), world.pods.scheduler().evictions());
        world.pods.template("v1");
        k.updateStep();
        world.pods.scheduler().fitsOnly("cache-5", "worker-1");
        k.until("rolled back", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
    }

    @Test
    void a_second_update_takes_the_turn_from_the_pod_that_the_first_one_has_asked_for() {
        String before = world.state();
        world.pods.template("v2");
        k.until(
                "cache-2 is asked",
                () -> !k.updateStep() && world.kubernetes.names().contains("cache-2"));
        world.pods.template("v3");
        k.until("updated", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 17, 29})
    void an_operator_that_restarts_again_and_again_completes_the_update(int period) {
        makePrimary(k, "cache-5");
        String before = world.state();
        world.pods.template("v2");
        k.until("updated", () -> {
            if (world.clock().instant().getEpochSecond() % period == 0) {
                k.restartOperator();
            }
            return k.updateStep();
        });
        k.untilRestored();
        assertEquals(before, world.state());
    }

    @Test
    void a_drain_during_an_update_takes_its_turn_and_both_end() {
        world.pods.template("v2");
        k.until(
                "one pod is replaced",
                () -> !k.updateStep() && !world.pods.scheduler().evictions().isEmpty());
        world.pods.cordon("worker-0");
        k.until("drained", () -> {
            k.on("worker-0").forEach(k::evict);
            return k.on("worker-0").isEmpty();
        });
        world.pods.uncordon("worker-0");
        k.until("updated", k::updateStep);
        k.untilRestored();
        assertEquals(Set.of("cache-0", "cache-1", "cache-2"), k.primaries());
    }

    @Test
    void a_cluster_without_replicas_moves_the_slots_of_each_pod_out_and_back() {
        SingleCluster bare = new SingleCluster(Topology.of(3, 0, 0));
        String before = bare.world.state();
        bare.world.pods.template("v2");
        bare.until("updated", bare::updateStep);
        bare.untilRestored();
        assertEquals(before, bare.world.state());
    }

    @Test
    void a_former_primary_redirects_its_clients_for_two_seconds_before_it_may_go() {
        makePrimary(k, "cache-5");
        world.pods.template("v2");
        k.until("handed over", () -> !k.updateStep() && world.ready("cache-5").equals("False WaitingForRelease"));
        k.second();
        assertFalse(world.pods.find("cache-5").orElseThrow().leave().drainable());
        k.second();
        assertTrue(world.pods.find("cache-5").orElseThrow().leave().drainable());
    }
}
