package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Views;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServingCheckTest {
    private final Topology topology = Topology.of(3, 0, 0);
    private final InMemoryCluster servers = new InMemoryCluster(topology);

    private ClusterView view() {
        servers.tick(30);
        return Views.of(topology, servers);
    }

    private static ConditionResult judge(ClusterView view) {
        return ServingCheck.of(view, view.pods().toList(), Optional.empty());
    }

    @Test
    void slots_without_an_owner_are_counted() {
        servers.dropSlots("cache-0", SlotRanges.of(0, 9));

        ConditionResult result = judge(view());

        assertEquals("ClusterDown", result.reason());
        assertTrue(result.message().contains("No primary owns 10 slots"), result.message());
    }

    @Test
    void slots_without_an_owner_are_an_outage_although_the_servers_need_no_full_coverage() {
        servers.dropSlots("cache-0", SlotRanges.of(0, 9));
        ClusterView view = view();

        ConditionResult result = judge(view.withReports(view.members().keySet(), (id, report) -> report.inOrder()));

        assertEquals("SlotsUnserved", result.reason());
        assertTrue(result.message().contains("No primary owns 10 slots"), result.message());
    }

    @Test
    void a_cluster_without_pods_does_not_serve() {
        assertEquals(
                "NoPods",
                ServingCheck.of(Situation.NOTHING_SEEN.view(), List.of(), Optional.empty())
                        .reason());
    }
}
