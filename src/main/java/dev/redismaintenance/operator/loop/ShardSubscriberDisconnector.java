package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.ShardSubscribersAnnotation;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.client.ShardChannelImpact;
import dev.redismaintenance.plan.client.ShardSubscribers;
import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the client connections that have lost their sharded subscriptions through a failover or a slot migration, so
 * that the clients subscribe again. It records the subscribers of a server before the step. When the server reports a
 * changed shard, it compares the server's subscribers with that record. If a Redis server or the API server refuses a
 * call of this class, the maintenance goes on without delay.
 */
record ShardSubscriberDisconnector(Kubernetes kubernetes, Servers servers) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSubscriberDisconnector.class);
    /**
     * How often the subscribers of the source are listed while slots move. Each subscriber adds a millisecond to this
     * interval.
     */
    private static final Duration WHILE_MOVING = Duration.ofSeconds(1);

    /**
     * Closes the connections whose subscriptions have ended, and records the present subscribers. Callers run this
     * before they take the step of the decision.
     */
    void update(MaintenanceInPass r, Observation seen, Situation s, Decision decision) throws KubernetesException {
        if (s.slots().moving() && !r.memory().clients().maySubscribersBeListed(r.now())) {
            return;
        }
        Map<NodeId, ShardSubscribers> noted = new HashMap<>();
        ShardSubscribersAnnotation.parse(ShardSubscribersAnnotation.text(r.resource()))
                .forEach(server -> noted.put(server.node(), server));
        Set<NodeId> due = new TreeSet<>(ShardChannelImpact.affected(s, decision));
        due.addAll(changed(noted, s.view()));
        boolean over = ShardChannelImpact.areOver(s, decision);
        boolean hasWork = !due.isEmpty() || (over && !noted.isEmpty());
        if (!hasWork || r.lease().take(r.name()).isPresent()) {
            return;
        }
        List<String> closed = renew(noted, due, s.view(), seen.endpoints());
        long subscribers = noted.values().stream()
                .mapToLong(server -> server.channels().size())
                .sum();
        r.memory().clients().listSubscribersAgainAt(r.now().plus(WHILE_MOVING).plusMillis(subscribers));
        publish(r, ShardSubscribersAnnotation.write(over ? List.of() : noted.values()), closed);
    }

    /** Returns the servers whose shard has changed since their subscribers were recorded. */
    static Set<NodeId> changed(Map<NodeId, ShardSubscribers> noted, ClusterView view) {
        return noted.values().stream()
                .filter(server ->
                        view.report(server.node()).filter(server::shardChanged).isPresent())
                .map(ShardSubscribers::node)
                .collect(Collectors.toSet());
    }

    /**
     * Closes the connections whose subscriptions have ended on the {@code due} servers, and records their subscribers
     * anew. Returns a text for each server on which connections were closed.
     */
    List<String> renew(
            Map<NodeId, ShardSubscribers> noted, Set<NodeId> due, ClusterView view, Map<NodeId, Endpoint> endpoints) {
        List<String> closed = new ArrayList<>();
        for (NodeId node : due) {
            try {
                long count = renew(noted, view.report(node).orElseThrow(), endpoints.get(node));
                if (count > 0) {
                    closed.add(Plural.of(count, "connection") + " to " + view.nameOf(node));
                }
            } catch (ServerException e) {
                LOG.warn("the sharded subscribers of {} could not be checked: {}", view.nameOf(node), e.getMessage());
            }
        }
        return closed;
    }

    static Kubernetes.Event event(List<String> closed, Instant now) {
        String message =
                "closed " + String.join(", ", closed) + ", because the server had ended their sharded subscriptions";
        return EventReason.SubscribersClosed.event(message, now.toString());
    }

    /**
     * Closes the connections that have lost subscriptions since the server's subscribers were recorded, and replaces
     * that record. Returns the number of closed connections.
     */
    private long renew(Map<NodeId, ShardSubscribers> noted, NodeReport report, Endpoint server) throws ServerException {
        ShardSubscribers present = ShardSubscribers.of(report, servers.clients(server, new ClientFilter.Subscribers()));
        ShardSubscribers earlier = noted.getOrDefault(report.id(), present);
        List<Long> reduced = earlier.reducedIn(present);
        List<Long> ended =
                reduced.isEmpty() ? reduced : earlier.ended(servers.clients(server, new ClientFilter.ById(reduced)));
        // Ask the server again before closing anything. Its shard may have changed since the observation, or it may
        // have restarted.
        long closed = !ended.isEmpty() && earlier.shardChanged(servers.report(server))
                ? servers.closeClients(server, ended)
                : 0;
        noted.put(report.id(), present);
        return closed;
    }

    private void publish(MaintenanceInPass r, String notes, List<String> closed) throws KubernetesException {
        String fitting = ShardSubscribersAnnotation.limited(notes);
        if (fitting.length() < notes.length()) {
            LOG.warn("there are too many sharded subscribers for one annotation; some will not be closed");
        }
        try {
            if (fitting.isEmpty()
                    && !ShardSubscribersAnnotation.text(r.resource()).isEmpty()) {
                kubernetes.removeAnnotation(r.resource(), ShardSubscribersAnnotation.ANNOTATION);
            } else if (!fitting.equals(ShardSubscribersAnnotation.text(r.resource()))) {
                kubernetes.annotateMaintenance(r.resource(), ShardSubscribersAnnotation.ANNOTATION, fitting);
            }
            if (!closed.isEmpty()) {
                Kubernetes.Event event = event(closed, r.now());
                LOG.info("{}", event.message());
                kubernetes.event(r.resource(), event);
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.warn(
                    "sharded subscribers could not be noted or reported, and may stay without messages: {}",
                    e.getMessage());
        }
    }
}
