package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Crash;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a namespace with two clusters. The operator can read no server of the cluster {@code cache}, and the cluster
 * {@code queue} is healthy. Both clusters are simulated.
 */
class StoppedClusterTest {
    private static final Topology PAIRS = SimulatedNamespace.pairs(0, 3, 1, 4, 2, 4);

    private final SimulatedNamespace namespace = new SimulatedNamespace(PAIRS, PAIRS);
    private final WatchedCluster cache = namespace.cluster("cache");
    private final SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
    private final Activities activities = new Activities(namespace);

    @BeforeEach
    void createStatefulSets() {
        namespace.addWorker("worker-9");
        namespace.clusters().forEach(cluster -> workloads.add(cluster, SimulatedStatefulSets.Template.PLAIN));
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTAINER_ENDS", "CONTAINER_STAYS"})
    void a_drain_leaves_the_last_volume_of_a_shard_if_the_other_servers_refuse_the_login(Crash how) {
        cache.topology.pods().forEach(pod -> cache.servers.requirePassword(pod, "unknown"));
        List.of("cache-0", "cache-3").forEach(pod -> workloads.crash(pod, how));

        namespace.start(activities.drain("worker-0"));
        namespace.seconds(60);

        assertFalse(namespace.wasEvicted("cache-0"));
        assertTrue(namespace.wasEvicted("queue-0"), namespace::toString);
        String refusal = namespace.takeRefusals().get("cache-0");
        assertTrue(refusal.startsWith("pod cache-0 waits because its server has crashed"), refusal);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTAINER_ENDS", "CONTAINER_STAYS"})
    void a_drain_waits_until_a_cluster_whose_servers_have_all_crashed_is_back(Crash how) {
        cache.topology.pods().forEach(pod -> workloads.crash(pod, how));

        namespace.start(activities.drain("worker-0"));
        namespace.seconds(60);

        assertFalse(namespace.wasEvicted("cache-0"));
        assertTrue(namespace.wasEvicted("queue-0"), namespace::toString);
        workloads.repairAll();
        namespace.within(120, "the drain", () -> namespace.on("worker-0").isEmpty());
    }

    @Test
    void the_eviction_of_one_crashed_pod_waits_too() {
        cache.topology.pods().forEach(pod -> workloads.crash(pod, Crash.CONTAINER_ENDS));

        namespace.start(activities.evict(List.of("cache-0"), Activities.RETRY));
        namespace.seconds(60);

        assertFalse(namespace.wasEvicted("cache-0"));
    }

    @Test
    void the_maintenance_of_a_worker_is_not_ready_until_that_cluster_is_back() {
        cache.topology.pods().forEach(pod -> workloads.crash(pod, Crash.CONTAINER_ENDS));

        namespace.kubernetes.apply("by-hand", null, spec -> spec.setNodeName("worker-0"));
        namespace.seconds(60);

        assertFalse(namespace.isReleased("by-hand"), namespace::toString);
        workloads.repairAll();
        namespace.within(180, "the release", () -> namespace.isReleased("by-hand"));
    }
}
