package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether a pod is held or released, and whether its successor is joined, does not depend on the resource that exists for it. */
class AnyRequestTest {

    private final SharedNamespace namespace = new SharedNamespace(SharedNamespace.pairs(0, 1, 1, 2, 2, 3));
    private final Activities activities = new Activities(namespace);
    private final WatchedCluster cache = namespace.cluster("cache");

    @ParameterizedTest
    @ValueSource(strings = {"eviction", "drain", "maintenance"})
    void a_replica_without_a_volume_that_goes_while_another_shard_is_down_joins_its_shard_again(String request) {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        namespace.checkWith(() -> {});
        List.of("cache-0", "cache-3").forEach(cache.servers::kill);
        namespace.seconds(10);
        if (request.equals("maintenance")) {
            namespace.kubernetes.apply("mine", null, spec -> spec.setNodeName("worker-3"));
        }
        namespace.start(
                request.equals("eviction")
                        ? activities.evict(List.of("cache-5"), Activities.RETRY)
                        : activities.drain("worker-3"));
        namespace.within(100, "the eviction", () -> namespace.wasEvicted("cache-5"));
        assertEquals(1, namespace.kubernetes.snapshotNames().size());

        List.of("cache-0", "cache-3").forEach(cache.servers::restart);
        namespace.within(
                60,
                "the shard has its replica",
                () -> namespace.pods.exists("cache-5")
                        && cache.servers.primaryOf("cache-5").equals(Optional.of("cache-2"))
                        && cache.servers.inSync("cache-5"));
    }

    @Test
    void an_update_of_pods_without_a_volume_passes_a_readiness_probe_that_needs_slots_or_replication() {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        namespace.pods.probedBy(pod -> !cache.servers.slots(pod).isEmpty()
                || (cache.servers.role(pod) == Role.REPLICA && cache.servers.inSync(pod)));
        namespace.start(activities.update(cache));
        namespace.finish(400);
    }
}
