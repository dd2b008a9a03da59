package dev.redismaintenance.operator.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operator asks the API server before it fails over or lets a pod stop. Its cache of pods lags behind,
 * and can still list a deleted pod.
 */
class StaleCacheCheckTest {
    private final World world = new World(Topology.of(3, 1, 0));

    /**
     * The pods that the API server no longer has. Their servers still answer, and the cache lists each of these pods
     * until the operator reads the pod directly.
     */
    private final Set<String> deleted = new HashSet<>();

    private final Set<String> noticed = new HashSet<>();
    private final MaintenanceLoop operator = world.operator(new CallCounter(0), withLaggingCache());

    private Kubernetes withLaggingCache() {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "selectsPods" -> true;
                    case "pods" -> pods(args.length > 1 ? (PodQuery) args[1] : PodQuery.NONE);
                    default -> method.invoke(world.kubernetes, args);
                });
    }

    private List<PodFacts> pods(PodQuery query) {
        query.fresh().stream().filter(deleted::contains).forEach(noticed::add);
        return world.pods.all().stream()
                .filter(pod -> !noticed.contains(pod.name()))
                .toList();
    }

    private void turns() {
        for (int i = 0; i < 15; i++) {
            world.turn(operator);
        }
    }

    @Test
    void a_replica_whose_pod_is_deleted_is_not_promoted_although_the_cache_still_lists_it() {
        deleted.add("cache-3");
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        turns();
        assertEquals(Set.of("cache-3"), noticed);
        assertEquals(SlotRanges.NONE, world.cluster.slots("cache-3"));
    }

    @Test
    void a_worker_is_not_released_if_the_pod_of_the_new_primary_is_deleted_although_the_cache_still_lists_it() {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.until(
                operator, "the failover", () -> !world.cluster.slots("cache-3").isEmpty());
        deleted.add("cache-3");
        for (int i = 0; i < 15; i++) {
            assertTrue(world.ready("patch").startsWith("False"), world.message("patch"));
            world.turn(operator);
        }
        assertEquals(Set.of("cache-3"), noticed);
    }

    @Test
    void a_cache_that_is_current_delays_nothing() {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        turns();
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
        assertEquals(SlotRanges.of(0, 5460), world.cluster.slots("cache-3"));
    }
}
