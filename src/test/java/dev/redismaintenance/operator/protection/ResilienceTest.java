package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResilienceTest {
    @Test
    void a_former_primary_that_the_others_take_for_empty_counts_as_the_replica_that_it_is() {
        Topology topology = SharedNamespace.pairs(0, 1, 1, 2, 2, 0);
        InMemoryCluster servers = new InMemoryCluster(topology);
        servers.tick();
        ClusterView agreed = ViewBuilder.build(
                new Pods(topology, servers)
                        .all().stream()
                                .map(pod -> Probe.answered(
                                        pod,
                                        assertDoesNotThrow(() -> servers.report(
                                                new Endpoint(pod.ip().orElseThrow(), 6379, ConnectionSettings.PLAIN)))))
                                .toList(),
                Map.of());
        ClusterView halfKnown = agreed.afterReplicate(servers.id("cache-3"), Optional.empty());

        assertEquals(
                "ShardOnOneWorker",
                Resilience.of(halfKnown, Optional.empty(), false).reason());
        assertEquals(
                "SurvivesWorker",
                Resilience.of(Resilience.withOwnRoles(halfKnown), Optional.empty(), false)
                        .reason());
    }
}
