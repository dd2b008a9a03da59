package dev.redismaintenance.memory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import java.util.List;
import java.util.Map;

/** Builds the view of a simulated cluster in which every server answers. */
public final class Views {
    private Views() {}

    public static ClusterView of(Topology topology, InMemoryCluster servers) {
        List<Probe> probes = new Pods(topology, servers)
                .all().stream()
                        .map(pod -> Probe.answered(
                                pod,
                                assertDoesNotThrow(() -> servers.report(
                                        new Endpoint(pod.ip().orElseThrow(), 6379, ConnectionSettings.PLAIN)))))
                        .toList();
        return ViewBuilder.build(probes, Map.of());
    }
}
