package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Owner;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Crash;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Template;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator treats a pod the same in an eviction, a drain and a manual maintenance. This covers whether
 * the pod is held or released, and whether its replacement is joined to the cluster.
 */
class AnyRequestTest {

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 3));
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

    private static void drain(SimulatedNamespace namespace, String worker, boolean withMaintenanceOfPerson) {
        if (withMaintenanceOfPerson) {
            namespace.kubernetes.apply("mine", null, spec -> spec.setNodeName(worker));
        }
        namespace.start(new Activities(namespace).drain(worker));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_stalled_replica_leaves_the_worker_of_its_primary_if_the_shard_has_no_other_copy(boolean byPerson) {
        SimulatedNamespace shared =
                new SimulatedNamespace(Topology.of(List.of(2, 1, 1), 0).onMachine("worker-0", "cache-3"));
        WatchedCluster cluster = shared.cluster("cache");
        cluster.topology.pods().forEach(pod -> cluster.servers.memory(pod, 64 << 20, 65 << 20));
        drain(shared, "worker-0", byPerson);
        shared.within(
                10,
                "the maintenance of the replica",
                () -> shared.kubernetes.names().stream().anyMatch(name -> name.endsWith("cache-3")));

        new Owner(cluster).delNode("cache-6");

        shared.within(200, "the worker is empty", () -> shared.on("worker-0").isEmpty());
        assertFalse(cluster.slotsMoved());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_update_replaces_the_stopped_server_of_a_failed_shard_whose_container_still_runs(boolean byPerson) {
        SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
        SimulatedStatefulSets.StatefulSet set = workloads.add(cache, Template.PLAIN);
        List.of("cache-2", "cache-5").forEach(pod -> workloads.crash(pod, Crash.CONTAINER_STAYS));
        namespace.seconds(20);
        if (byPerson) {
            namespace.kubernetes.apply("mine", "cache-5", spec -> {});
        }

        set.apply(Template.PLAIN.next(Optional.empty(), true));

        namespace.within(60, "the cured server", () -> cache.servers.up("cache-5"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_hold_of_a_last_copy_names_the_crashed_replica_and_the_cost_of_a_deletion(boolean byPerson) {
        SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
        workloads.add(cache, Template.PLAIN);
        cache.topology.pods().forEach(pod -> cache.servers.memory(pod, 64 << 20, 65 << 20));
        workloads.crash("cache-3", Crash.CONTAINER_ENDS);

        drain(namespace, "worker-0", byPerson);
        namespace.seconds(170);

        String refusal = namespace.takeRefusals().get("cache-0");
        assertTrue(refusal.contains("kubectl describe pod cache-3 -n cache"), refusal);
        assertTrue(refusal.contains("Do not delete pod cache-0"), refusal);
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
