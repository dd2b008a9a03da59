package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Views;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResilienceCheckTest {
    @Test
    void a_former_primary_that_the_others_take_for_empty_counts_as_the_replica_that_it_is() {
        Topology topology = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
        InMemoryCluster servers = new InMemoryCluster(topology);
        servers.tick();
        ClusterView agreed = Views.of(topology, servers);
        ClusterView halfKnown = agreed.afterReplicate(servers.id("cache-3"), Optional.empty());

        assertEquals(
                "ShardOnOneWorker",
                ResilienceCheck.of(halfKnown, Optional.empty(), false).reason());
        assertEquals(
                "SurvivesWorker",
                ResilienceCheck.of(ResilienceCheck.withOwnRoles(halfKnown), Optional.empty(), false)
                        .reason());
    }
}
