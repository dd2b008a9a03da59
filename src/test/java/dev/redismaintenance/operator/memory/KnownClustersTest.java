package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownClustersTest {
    private static final Instant NOW = Instant.EPOCH;
    private static final ClusterView BLIND = new ClusterView(Map.of(), List.of(), List.of());

    private final KnownClusters known = new KnownClusters(() -> true, promoted -> {});
    private final ClusterView cache = view("cache", 1);
    private final ClusterView queue = view("queue", 2);

    private static ClusterView view(String name, int network) {
        Topology topology = Topology.of(3, 1, 0).named(name);
        return new Simulation(topology, new InMemoryCluster(topology, Flavour.VALKEY_9, Timing.PROMPT, network)).view();
    }

    private ClusterMemory identify(ClusterView view) {
        return known.identify(view, Set.of(), known.unknown(), NOW);
    }

    @Test
    void two_observations_of_one_cluster_get_one_memory_and_its_neighbour_gets_another() {
        ClusterMemory first = identify(cache);
        assertSame(first, identify(cache));
        assertNotSame(first, identify(queue));
        assertEquals(Optional.of(first), known.ofPod("cache-4"));
    }

    @Test
    void a_pod_has_the_role_of_the_last_observation_and_none_while_no_server_answers() {
        NodeId primary = cache.ofPod("cache-0").orElseThrow().id();
        NodeId replica = cache.ofPod("cache-3").orElseThrow().id();
        ClusterMemory cluster = identify(cache);
        assertEquals(Optional.of(Role.PRIMARY), known.positionOf("cache-0").map(Position::role));

        identify(cache.afterHandover(primary, replica));
        assertEquals(Optional.of(Role.REPLICA), known.positionOf("cache-0").map(Position::role));

        known.identify(BLIND, cache.members().keySet(), cluster, NOW);
        assertEquals(Optional.empty(), known.positionOf("cache-0"));
    }

    @Test
    void a_cluster_whose_servers_do_not_answer_is_known_by_the_nodes_in_the_snapshot() {
        ClusterMemory first = identify(cache);
        assertSame(first, known.identify(BLIND, cache.members().keySet(), known.unknown(), NOW));
        assertEquals(Optional.of(first), known.ofPod("cache-4"));
    }

    @Test
    void an_empty_server_that_is_seen_alone_and_beside_its_old_cluster_changes_no_memory() {
        Simulation simulation = new Simulation(Topology.of(3, 1, 0));
        simulation.cluster().loseDisk("cache-3");
        simulation.cluster().restart("cache-3");
        ClusterView both = simulation.view();
        Member empty = both.all().stream().filter(Member::isolated).findFirst().orElseThrow();
        ClusterView alone = new ClusterView(Map.of(empty.id(), empty), List.of(), List.of());
        ClusterMemory cluster = identify(both.without(empty.id()));
        ClusterMemory own = identify(alone);

        assertSame(cluster, known.identify(both, Set.of(), cluster, NOW));
        assertSame(own, known.identify(alone, Set.of(), own, NOW));
        assertSame(cluster, known.identify(both.without(empty.id()), Set.of(), cluster, NOW));
    }

    @Test
    void a_cluster_that_is_created_again_under_the_same_pod_names_gets_a_new_memory() {
        ClusterMemory old = identify(cache);
        Simulation simulation = new Simulation(Topology.of(3, 1, 0));
        Topology.of(3, 1, 0).pods().forEach(pod -> {
            simulation.cluster().loseDisk(pod);
            simulation.cluster().restart(pod);
        });
        ClusterMemory again = known.identify(simulation.view(), Set.of(), old, NOW);
        assertNotSame(old, again);
        assertEquals(Optional.of(again), known.ofPod("cache-0"));
    }
}
