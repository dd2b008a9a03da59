package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster in trouble delays no other cluster of its namespace. */
class IndependentClustersTest {
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 2, 1, 0, 2, 1);

    /** The problems in the Redis cluster {@code queue} that make the operator block the drain of worker-0. */
    enum Trouble {
        ONLY_COPY,
        UNREACHABLE,
        WRONG_PASSWORD
    }

    @Test
    void a_stuck_update_holds_no_update_of_another_cluster() {
        SimulatedNamespace namespace = withStuckUpdate();
        WatchedCluster healthy = namespace.cluster("cache");

        namespace.start(new Activities(namespace).update(healthy));

        namespace.within(20, "the first pod is replaced", () -> namespace.wasEvicted("cache-5"));
        namespace.within(
                300,
                "all pods are replaced",
                () -> healthy.topology.pods().stream().allMatch(namespace::wasEvicted));
        assertFalse(namespace.wasEvicted("queue-4"));
    }

    @Test
    void a_stuck_update_holds_no_eviction_of_another_cluster() {
        SimulatedNamespace namespace = withStuckUpdate();

        namespace.start(new Activities(namespace).evict(List.of("cache-0"), Activities.RETRY));

        namespace.within(25, "the primary is evicted", () -> namespace.wasEvicted("cache-0"));
    }

    private static SimulatedNamespace withStuckUpdate() {
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE, SAMPLE);
        namespace.neverReplicates("queue-5");
        namespace.start(new Activities(namespace).update(namespace.cluster("queue")));
        namespace.within(30, "the update begins", () -> namespace.wasEvicted("queue-5"));
        namespace.seconds(20);
        return namespace;
    }

    @ParameterizedTest
    @EnumSource
    void a_drain_evicts_the_pods_of_a_healthy_cluster_and_holds_those_of_one_in_trouble(Trouble trouble) {
        SimulatedNamespace namespace = with(trouble);

        namespace.start(new Activities(namespace).drain("worker-0"));

        namespace.within(
                40,
                "the healthy cluster leaves",
                () -> namespace.wasEvicted("cache-0") && namespace.wasEvicted("cache-4"));
        namespace.seconds(30);
        assertEquals(
                Set.of("cache-0", "cache-4"),
                Set.copyOf(namespace.pods.scheduler().evictions()));
        assertEquals(List.of(), namespace.cluster("queue").servers.changes());
    }

    @ParameterizedTest
    @EnumSource
    void a_manual_maintenance_changes_nothing_if_one_cluster_of_the_worker_is_in_trouble(Trouble trouble) {
        SimulatedNamespace namespace = with(trouble);

        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));
        namespace.seconds(60);

        assertEquals(
                ConditionStatus.False,
                namespace.condition("patch", ConditionType.Ready).orElseThrow().getStatus());
        assertEquals(List.of("patch"), namespace.kubernetes.names());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
        assertEquals(Map.of(), namespace.pods.marks());
        assertFalse(namespace.pods.cordoned("worker-0"));
        namespace.clusters().forEach(cluster -> assertEquals(List.of(), cluster.servers.changes()));
    }

    private static SimulatedNamespace with(Trouble trouble) {
        if (trouble == Trouble.ONLY_COPY) {
            return new SimulatedNamespace(SAMPLE, Topology.of(1, 0, 0));
        }
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE, SAMPLE);
        WatchedCluster queue = namespace.cluster("queue");
        ServerException.Kind kind = trouble == Trouble.UNREACHABLE
                ? ServerException.Kind.Unreachable
                : ServerException.Kind.AuthenticationFailed;
        queue.topology.pods().forEach(pod -> queue.servers.trouble(pod, kind, "no answer"));
        return namespace;
    }
}
