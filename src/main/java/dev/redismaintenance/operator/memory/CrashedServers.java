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
 * Remembers the servers that crashed when they received a command. A server exits if it cannot write its
 * {@code nodes.conf}, and the same command would make the restarted server exit again.
 */
public final class CrashedServers {
    /**
     * A crash is forgotten after this time, because somebody may have freed the disk. Crashes are stored by address, so
     * a crash no longer applies once the pod has a new address.
     */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private final Map<Endpoint, HangUp> crashes = new HashMap<>();

    /** @param runId the run ID of the server process that received the command */
    private record HangUp(Optional<String> runId, Instant at) {}

    public synchronized void add(Endpoint server, Optional<String> runId, Instant now) {
        crashes.put(server, new HangUp(runId, now));
    }

    /**
     * Returns the view with the crashed servers marked. A server that still has the same run ID is not marked, because
     * it has only dropped a connection.
     */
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
