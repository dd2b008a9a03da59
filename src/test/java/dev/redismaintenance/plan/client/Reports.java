package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Story;
import java.time.Duration;

/**
 * Provides test data: the reports of one server before and after its handover, and client connections to that server.
 */
final class Reports {
    final Story story = Story.of(Topology.of(3, 1, 0), "cache-0");
    final NodeReport asPrimary = node().report().orElseThrow();
    final NodeReport asReplica =
            story.enters().situation().target().flatMap(Member::report).orElseThrow();

    Member node() {
        return story.situation().target().orElseThrow();
    }

    Member nodeWith(ClientActivity activity) {
        return story.situation()
                .view()
                .withReport(
                        asReplica.id(), report -> report.with(report.profile().with(activity)))
                .member(asReplica.id())
                .orElseThrow();
    }

    static ClientConnection connection(long id, String command, int idle) {
        return new ClientConnection(id, "10.0.0." + id, "", "", "", Duration.ofSeconds(idle), "N", command, 0, 0);
    }

    static ClientConnection subscriber(long id, String command, int shardChannels) {
        return new ClientConnection(id, "10.0.0.1", "", "", "", Duration.ZERO, "P", command, 0, shardChannels);
    }
}
