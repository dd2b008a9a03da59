package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The servers that stopped when they got a command. A server that cannot write its {@code nodes.conf} stops, and the same command would
 * stop it again after its restart.
 */
public final class CrashedServers {
    /** Somebody may have freed the disk after this time. A pod with a new address is forgotten at once. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private final Map<Endpoint, HangUp> crashes = new HashMap<>();

    /** @param runId that of the process which got the command */
    private record HangUp(Optional<String> runId, Instant at) {}

    public synchronized void add(Endpoint server, Optional<String> runId, Instant now) {
        crashes.put(server, new HangUp(runId, now));
    }

    /** Returns the view with these servers marked. One that still has its run ID has only lost a connection. */
    public synchronized ClusterView markedIn(ClusterView seen, Map<NodeId, Endpoint> endpoints, Instant now) {
        crashes.values().removeIf(hangUp -> hangUp.at().plus(REMEMBERED).isBefore(now));
        ClusterView view = seen;
        for (Map.Entry<NodeId, Endpoint> node : endpoints.entrySet()) {
            HangUp hangUp = crashes.get(node.getValue());
            Optional<String> runId = seen.report(node.getKey()).map(NodeReport::runId);
            if (hangUp != null && !hangUp.runId().equals(runId)) {
                view = view.withReport(
                        node.getKey(), r -> r.with(r.persistence().thatEnded()));
            }
        }
        return view;
    }
}
