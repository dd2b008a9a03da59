package dev.redismaintenance.operator.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.MemberStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterReportTest {
    private final World world = new World(Topology.of(3, 1, 0));

    @Test
    void a_pod_that_is_open_again_counts_as_marked_until_it_has_its_role_back() throws Exception {
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        NodeMaintenance resource = world.kubernetes.get("patch").orElseThrow();
        world.kubernetes.delete("patch");

        world.until(
                operator,
                "the pod is open",
                () -> world.pods.marks().get("cache-0").open());
        MemberStatus returning = first(resource);
        assertEquals(List.of(NodeRole.REPLICA, true), List.of(returning.role(), returning.closed()));

        world.until(operator, "the end", () -> world.kubernetes.names().isEmpty());
        MemberStatus back = first(resource);
        assertEquals(List.of(NodeRole.PRIMARY, false), List.of(back.role(), back.closed()));
    }

    private MemberStatus first(NodeMaintenance resource) throws KubernetesException {
        ClusterOverview.Seen seen = new ClusterOverview(world.kubernetes, world.cluster, Runnable::run)
                .look(InMemoryKubernetes.NAMESPACE, pod -> true);
        return new ClusterReport(resource, "2026-01-01T00:00:00Z")
                .of(seen, Set.of())
                .getCluster()
                .members()
                .get(0);
    }
}
