package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens after a drain has moved the pods of worker-0 to other workers, while worker-0 stays cordoned. */
class LeftPodsTest {
    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final Activities activities = new Activities(namespace);
    private final WatchedCluster cache = namespace.cluster("cache");
    private final List<String> drained = namespace.on("worker-0");

    private void drain() {
        namespace.start(activities.drain("worker-0"));
        namespace.finishActivities(30);
    }

    @Test
    void pods_without_a_volume_replicate_as_soon_as_they_run() {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        drain();

        namespace.within(
                30,
                "each shard has a replica",
                () -> drained.stream().allMatch(pod -> namespace.pods.exists(pod) && cache.servers.inSync(pod)));

        namespace.within(
                10, "no pod has the label", () -> namespace.pods.closed().isEmpty());
        assertTrue(namespace.isReleased("worker-0"), namespace::toString);
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
    }

    @Test
    void an_eviction_of_a_pod_that_has_just_lost_its_data_holds_up_no_other_maintenance() {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        namespace.start(activities.drain("worker-0"));
        namespace.within(30, "the eviction", () -> namespace.wasEvicted("cache-0"));
        namespace.within(10, "its successor", () -> namespace.pods.exists("cache-0"));

        namespace.start(activities.evict(List.of("cache-0"), Activities.RETRY));

        namespace.within(
                20,
                "the other pod replicates",
                () -> namespace.pods.exists("cache-5") && cache.servers.inSync("cache-5"));
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 12, 15})
    void the_maintenance_of_an_eviction_ends_if_a_drain_began_while_its_pod_stopped(int gracePeriod) {
        namespace.pods.scheduler().gracePeriod(gracePeriod);
        namespace.pods.scheduler().readyAfter(5);
        namespace.start(activities.evict(List.of("cache-5"), Activities.RETRY));
        namespace.finishActivities(30);

        drain();

        namespace.within(
                30, "the end", () -> namespace.kubernetes.get("cache-5").isEmpty());
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
    }

    @Test
    void an_update_does_not_wait_for_the_worker() {
        drain();

        namespace.start(activities.update(cache));
        namespace.finishActivities(200);

        namespace.within(
                30,
                "only the worker's maintenance is left",
                () -> namespace.kubernetes.names().stream().allMatch(name -> name.startsWith("worker-0")));
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
        assertFalse(cache.slotsMoved());
    }

    @Test
    void an_update_replaces_a_drained_pod_that_does_not_start() {
        namespace.neverStarts("cache-5");
        drain();
        namespace.seconds(20);
        namespace.pods.template("cache", "v2");

        namespace.within(
                20, "the pod is replaced", () -> namespace.stop("cache-5", Disruption.Kind.CONTROLLER_DELETION));
    }

    @Test
    void a_pod_that_is_scaled_away_leaves_no_maintenance_behind() {
        drain();
        namespace.seconds(20);

        namespace.scaledDown.add("cache-5");
        namespace.pods.delete("cache-5");
        cache.servers.personForgets("cache-5");

        namespace.within(
                60,
                "its maintenance ends",
                () -> namespace.kubernetes.get("worker-0-cache-5").isEmpty());
        namespace.within(10, "the worker stays released", () -> namespace.isReleased("worker-0"));
        namespace.pods.uncordon("worker-0");
        namespace.within(
                100, "all maintenances end", () -> namespace.kubernetes.names().isEmpty());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
    }

    @Test
    void no_pod_is_evicted_for_its_return_before_the_next_drain_has_its_pods() {
        drain();
        namespace.seconds(3);
        List<String> next = namespace.on("worker-1");
        int before = namespace.pods.scheduler().evictions().size();

        namespace.pods.uncordon("worker-0");
        namespace.start(activities.drain("worker-1"));
        namespace.finishActivities(60);

        List<String> evictions = namespace.pods.scheduler().evictions();
        assertEquals(Set.copyOf(next), Set.copyOf(evictions.subList(before, evictions.size())));
    }

    @Test
    void a_pod_that_has_left_is_held_on_its_new_worker() {
        drain();
        namespace.seconds(30);

        assertFalse(namespace.stop("cache-0", Disruption.Kind.EVICTION));

        namespace.start(activities.evict(List.of("cache-0"), Activities.RETRY));
        namespace.finishActivities(30);
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
    }
}
