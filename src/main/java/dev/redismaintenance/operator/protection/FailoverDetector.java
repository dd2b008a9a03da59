package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Detects a failover or an outage in one cluster by polling, because neither needs to change anything in Kubernetes. It asks one server
 * for {@code CLUSTER NODES}, and compares the answer with the answer at the last check. The class is thread-safe.
 */
final class FailoverDetector {
    /**
     * The time between two polls of {@code CLUSTER NODES}. The ProtectedCluster should show a failover within 30
     * seconds. The rest of that time is for the full check of the cluster, which this pod may delay to let the other
     * operator pod go first.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** @param whole whether each slot has an owner with which the server is in contact */
    private record Roles(Endpoint server, Set<List<Object>> nodes, boolean whole) {
        static Roles of(Endpoint server, List<NodeRow> rows) {
            SlotRanges served = SlotRanges.union(rows.stream()
                    .filter(row -> !row.failing() && (row.myself() || row.linkUp()))
                    .map(NodeRow::slots));
            return new Roles(server, roles(rows), served.count() == SlotRanges.ALL);
        }
    }

    private final Servers servers;
    private Optional<Roles> known = Optional.empty();
    private boolean checked;
    private boolean asking;
    private Instant next;

    /** @param spread a number that differs between clusters, so that they are not all queried in the same second */
    FailoverDetector(Servers servers, Instant now, int spread) {
        this.servers = servers;
        this.next = now.plusSeconds(INTERVAL.toSeconds() + Math.floorMod(spread, INTERVAL.toSeconds()));
    }

    synchronized void compareWith(ClusterOverview.Seen seen) {
        checked = true;
        known = seen.view().all().stream()
                .filter(node -> node.reachable() && !node.isolated())
                .min(Comparator.comparing(Member::failing).thenComparing(Member::voter))
                .map(node -> Roles.of(
                        seen.endpoints().get(node.id()),
                        node.report().orElseThrow().rows()));
    }

    /** Returns whether the server's last answer left slots without a working owner, or the server did not answer. */
    synchronized boolean suggestsOutage() {
        return checked && known.filter(Roles::whole).isEmpty();
    }

    /** Returns whether a poll is due. If the result is true, the caller must call {@link #hasChanged}. */
    synchronized boolean starts(Instant now) {
        boolean due = !asking && !now.isBefore(next);
        if (due) {
            asking = true;
            next = now.plus(INTERVAL);
        }
        return due;
    }

    /**
     * Polls the server, and returns whether the roles have changed. It also returns true if only the other operator pod
     * has checked the cluster so far, because this process needs a check of its own to compare with.
     */
    boolean hasChanged() {
        Optional<Roles> before = known();
        Optional<Roles> after = before;
        try {
            after = before.map(roles -> Roles.of(roles.server(), ask(roles.server())));
        } finally {
            replace(before, after);
        }
        return !after.equals(before) || !wasChecked();
    }

    /**
     * Returns the nodes that the server lists. The list is empty if the server does not answer, so that an outage
     * triggers a new check of the cluster just as a failover does.
     */
    private List<NodeRow> ask(Endpoint server) {
        try {
            return servers.rows(server);
        } catch (ServerException e) {
            return List.of();
        }
    }

    private static Set<List<Object>> roles(List<NodeRow> rows) {
        return rows.stream()
                .filter(row -> !row.handshake())
                .map(row -> List.<Object>of(row.id(), row.primary(), row.slots().isEmpty(), row.failed()))
                .collect(Collectors.toSet());
    }

    private synchronized Optional<Roles> known() {
        return known;
    }

    private synchronized boolean wasChecked() {
        return checked;
    }

    private synchronized void replace(Optional<Roles> before, Optional<Roles> after) {
        asking = false;
        known = known.equals(before) ? after : known;
    }
}
