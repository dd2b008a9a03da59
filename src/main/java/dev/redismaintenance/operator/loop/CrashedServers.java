package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which servers went away when they were told something? A server that cannot write its {@code nodes.conf} ends, and what ended it once
 * ends it again as soon as it is back. So the planner is told of it, for as long as the pod has its address and no longer than {@link
 * #HOLDS}: somebody may have freed the disk. A new process, which does not know, tells it once more.
 */
final class CrashedServers {
    static final Duration HOLDS = Duration.ofHours(1);

    private final Map<Endpoint, Instant> ended = new ConcurrentHashMap<>();

    void note(Endpoint server, Instant now) {
        ended.put(server, now);
    }

    /** The same, with what is known of them. */
    Situation in(Situation s, Map<NodeId, Endpoint> endpoints, Instant now) {
        ended.values().removeIf(at -> at.plus(HOLDS).isBefore(now));
        ClusterView view = s.view();
        for (Map.Entry<NodeId, Endpoint> node : endpoints.entrySet()) {
            if (ended.containsKey(node.getValue())) {
                view = view.withReport(
                        node.getKey(), r -> r.with(r.persistence().thatEnded()));
            }
        }
        return s.with(view);
    }
}
