package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether a cluster is quiet enough for the next step of a placement repair, which spreads primaries and replicas
 * over the workers. A repair is never urgent, so every other operation goes first.
 */
public final class ClusterStabilityCheck {
    private static final Duration SHORTEST = Duration.ofSeconds(20);
    private static final Duration LONGEST = Duration.ofSeconds(60);

    /**
     * How long a placement repair waits if a person or another operator might be in the middle of a change. They could
     * be about to give slots to an empty node, or to drain a cordoned worker.
     */
    private static final Duration FOR_OWNER = Duration.ofMinutes(5);

    private ClusterStabilityCheck() {}

    /**
     * Returns why the placement repair has to give way, such as "slots are moving", or empty if nothing disturbs it.
     * The repair's own steps never cause such a disturbance.
     */
    public static Optional<String> disturbance(RepairSituation s) {
        ClusterView view = s.view();
        if (s.busy().isPresent() || view.blind()) {
            return s.busy().or(() -> Optional.of("no server answers"));
        }
        if (!view.openSlots().isEmpty() || !view.activeJobs().isEmpty()) {
            return Optional.of("slots are moving");
        }
        return nodes(view)
                .filter(node -> isDownOrUnready(view, node))
                .map(Member::name)
                .min(Comparator.naturalOrder())
                .map(name -> name + " is down or not ready");
    }

    /**
     * Returns whether the node is down, or is an unready primary. A replica is treated as down only if the other nodes
     * say so: while it loads a full copy, it can fail its readiness probe and not answer the operator.
     */
    private static boolean isDownOrUnready(ClusterView view, Member node) {
        boolean works = node.voter()
                ? node.goodVoter() && node.pod().filter(PodFacts::ready).isPresent()
                : !view.down(node);
        return !works
                || node.pod().filter(pod -> pod.running() && !pod.terminating()).isEmpty();
    }

    /**
     * Returns what the placement repair has to wait for before its next step, such as "the nodes do not agree yet". The
     * repair's own steps cause such temporary states too.
     */
    static Optional<String> unsettled(ClusterView view) {
        return nodes(view)
                .filter(node -> !node.isolated() && !(node.available() && node.inSync()))
                .map(Member::name)
                .min(Comparator.naturalOrder())
                .map(name -> name + " is not ready or not in sync")
                .or(() -> Optional.of("the nodes do not agree yet").filter(text -> !view.agreed()));
    }

    /**
     * Leaves out failed nodes that have neither a pod nor slots. The old ID of a node that has lost its files stays in
     * the cluster until somebody runs {@code CLUSTER FORGET}.
     */
    private static Stream<Member> nodes(ClusterView view) {
        return view.all().stream().filter(node -> node.voter() || node.pod().isPresent() || !view.down(node));
    }

    /**
     * Returns how long the cluster has to stay unchanged before the operator makes this change. The usual wait is twice
     * {@code cluster-node-timeout}, because a failure takes that long to show. A failover on Redis waits four times
     * that timeout: Redis lets a node stand for election only once in that time, and the operator may have promoted the
     * node just before a restart.
     */
    static Duration before(PlacementChange change, ClusterView view) {
        Duration timeout = view.reports()
                .flatMap(report -> report.nodeTimeout().stream())
                .max(Comparator.naturalOrder())
                .orElse(SHORTEST);
        Duration usual = Duration.ofMillis(Math.clamp(2 * timeout.toMillis(), SHORTEST.toMillis(), LONGEST.toMillis()));
        Duration ofChange = switch (change) {
            case PlacementChange.Failover failover ->
                failover.to().report().orElseThrow().flavour().equals("redis") ? timeout.multipliedBy(4) : usual;
            case PlacementChange.Copies copies -> copies.first().node().emptyPrimary() ? FOR_OWNER : usual;
        };
        return Collections.max(
                List.of(usual, ofChange, view.pods().anyMatch(PodFacts::nodeClosed) ? FOR_OWNER : usual));
    }

    /** Returns a text that changes whenever a node changes its role, its epoch or its worker, or restarts. */
    public static String fingerprint(ClusterView view) {
        return nodes(view)
                .map(node ->
                        node.position() + node.report().map(NodeReport::runId).orElse(""))
                .collect(Collectors.joining());
    }
}
