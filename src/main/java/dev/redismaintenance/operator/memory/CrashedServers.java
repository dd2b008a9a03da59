package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * The servers that stopped when they got a command. A server that cannot write its {@code nodes.conf} stops, and the same command would
 * stop it again after its restart.
 */
public final class CrashedServers {
    /** Somebody may have freed the disk after this time. A pod with a new address is forgotten at once. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private final Map<Endpoint, Instant> crashes = new HashMap<>();

    public synchronized void add(Endpoint server, Instant now) {
        crashes.put(server, now);
    }

    /** Returns the view with these servers marked. */
    public synchronized ClusterView markedIn(ClusterView seen, Map<NodeId, Endpoint> endpoints, Instant now) {
        crashes.values().removeIf(at -> at.plus(REMEMBERED).isBefore(now));
        ClusterView view = seen;
        for (Map.Entry<NodeId, Endpoint> node : endpoints.entrySet()) {
            if (crashes.containsKey(node.getValue())) {
                view = view.withReport(
                        node.getKey(), r -> r.with(r.persistence().thatEnded()));
            }
        }
        return view;
    }
}
