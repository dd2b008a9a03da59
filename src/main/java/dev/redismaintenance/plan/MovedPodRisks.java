package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.gate.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether the cluster still survives the loss of any one worker after a maintenance has moved pods to other
 * workers. The check applies only to a cluster that could survive such a loss before the maintenance.
 *
 * <p>If maintenances overlap, "before" means before the first of them. Each of their snapshots records that state
 * ({@link Placement#afterwards}). The maintenance that ends last is responsible for the result, because only then are
 * all workers and roles final.
 */
public final class MovedPodRisks {
    private static final int NAMED = 3;

    private final Situation s;
    private final List<Position> before;
    private final SnapshotNodeMatcher nodes;
    private final Set<NodeId> reserved;

    /**
     * The kinds of outage that left a majority of the primaries before the maintenance, and should do so afterwards.
     * These are the loss of a zone, if the cluster could survive it, and the loss of a worker.
     */
    private final List<FailureDomain> domains;

    private MovedPodRisks(Situation s, Placement recorded) {
        this.s = s;
        this.before = recorded.withoutMaintenances().values().stream()
                .sorted(Comparator.comparing(Position::podName))
                .toList();
        this.domains = Stream.concat(
                        FailureDomain.zones(s.view())
                                .filter(zones ->
                                        WorkerLoss.ofMajority(before, zones).isEmpty())
                                .stream(),
                        Stream.of(FailureDomain.WORKER))
                .toList();
        this.nodes = new SnapshotNodeMatcher(recorded, s.view());
        this.reserved = Stream.concat(
                        s.peers().stream().filter(Peer::begun).flatMap(p -> p.node().stream()),
                        s.node().filter(own -> s.sharesSnapshot()).stream())
                .collect(Collectors.toSet());
    }

    /**
     * Returns empty if there is no new risk to check: no pod has changed its worker, or the cluster could not survive
     * the loss of some worker before the maintenance either.
     */
    public static Optional<MovedPodRisks> of(Situation s) {
        return s.recorded()
                .filter(r -> !s.view().blind())
                .map(r -> new MovedPodRisks(s, r.placement()))
                .filter(r -> !r.moved().isEmpty() && WorkerLoss.of(r.before).isEmpty());
    }

    /** Returns whether no other maintenance of the cluster has anything left to restore. */
    public boolean endsLast() {
        return reserved.isEmpty();
    }

    /**
     * Returns the workers whose failure would now take the cluster down. The list is empty while other maintenances are
     * running, because they can still change roles and move pods.
     */
    public List<WorkerLoss.Risk> risks() {
        return endsLast() ? WorkerLoss.of(s.view()) : List.of();
    }

    /** Describes the {@link #risks} and their remedy, if there are any. */
    public Optional<String> warning() {
        return Optional.of(risks())
                .filter(risks -> !risks.isEmpty())
                .map(risks ->
                        message() + "; " + WorkerLoss.describe(risks) + ". Move one of these pods to another worker");
    }

    public List<FailureDomain> domains() {
        return domains;
    }

    /**
     * Rates how risky it would be to make this node the primary of its shard, from 0 to 2. The result rises by one if
     * the loss of some worker would leave no majority of the primaries, and by one for the loss of some zone.
     */
    public long exposureWith(Member primary) {
        return domains.stream()
                .filter(domain -> !majorityRisksWith(primary, domain).isEmpty())
                .count();
    }

    /**
     * Returns the workers or zones that would have too many primaries if this node were the primary of its shard. A
     * primary that is still in another maintenance is assumed to be on its original worker, because its pod can still
     * return there.
     */
    private List<WorkerLoss.Risk> majorityRisksWith(Member primary, FailureDomain domain) {
        Optional<NodeId> shard = s.view().primaryOf(primary.id()).map(Member::id);
        if (endsLast()) {
            return WorkerLoss.ofMajority(
                    s.view()
                            .voters()
                            .map(v -> movedTo(WorkerLoss.position(v), shard.equals(Optional.of(v.id())) ? primary : v))
                            .toList(),
                    domain);
        }
        return WorkerLoss.ofMajority(
                before.stream()
                        .map(was -> Optional.of(nodes.id(was.id()))
                                .filter(id -> !reserved.contains(id))
                                .flatMap(s.view()::primaryOf)
                                .map(now -> movedTo(was, shard.equals(Optional.of(now.id())) ? primary : now))
                                .orElse(was))
                        .toList(),
                domain);
    }

    /**
     * Explains why the original roles are not restored: returns the worker or zone that would then have too many
     * primaries. Returns empty if the present roles do not avoid such a risk.
     */
    public Optional<WorkerLoss.Risk> avoidedRisk() {
        return avoidedRisk(FailureDomain.WORKER).or(() -> avoidedRisk(domains.get(0)));
    }

    private Optional<WorkerLoss.Risk> avoidedRisk(FailureDomain domain) {
        Optional<Member> own = s.target();
        Optional<Member> primary = s.primary();
        if (primary.filter(m -> majorityRisksWith(m, domain).isEmpty()).isEmpty()) {
            return Optional.empty();
        }
        List<Position> recordedRoles = before.stream()
                .map(was -> nodes.member(was.id())
                        .filter(m -> !reserved.contains(m.id()))
                        .map(m -> movedTo(was, m))
                        .orElse(was))
                .toList();
        boolean wasPrimary =
                s.recorded().filter(r -> !r.placement().own().slots().isEmpty()).isPresent();
        return WorkerLoss.ofMajority(recordedRoles, domain).stream()
                .findFirst()
                .or(() -> own.filter(m -> wasPrimary)
                        .flatMap(m -> majorityRisksWith(m, domain).stream().findFirst()));
    }

    /** Returns whether the node was a primary with slots before the maintenance. */
    public boolean wasPrimary(Member node) {
        return before.stream()
                .anyMatch(was -> !was.slots().isEmpty() && nodes.id(was.id()).equals(node.id()));
    }

    /** Returns the present names of the pods that have changed their worker since the maintenance began. */
    public List<String> movedPods() {
        return moved().stream()
                .map(was -> nodes.member(was.id()).orElseThrow().name())
                .toList();
    }

    /** Returns a message like "pod a now runs on worker w2 instead of w1". */
    public String message() {
        List<Position> moved = moved();
        return moved.stream().limit(NAMED).map(this::message).collect(Collectors.joining(", "))
                + (moved.size() > NAMED ? ", and " + (moved.size() - NAMED) + " more pods have moved" : "");
    }

    private String message(Position was) {
        Member is = nodes.member(was.id()).orElseThrow();
        return "pod " + is.name() + " now runs on worker "
                + is.machine().orElseThrow() + " instead of "
                + was.kubernetesNode().orElseThrow();
    }

    private List<Position> moved() {
        return before.stream()
                .filter(was -> was.kubernetesNode().isPresent()
                        && nodes.member(was.id())
                                .flatMap(Member::machine)
                                .filter(m -> !m.equals(was.kubernetesNode().get()))
                                .isPresent())
                .toList();
    }

    /** Returns the position with the same role and slots, but in the pod and on the worker of the given node. */
    private static Position movedTo(Position was, Member node) {
        return new Position(
                was.id(), node.name(), node.machine(), node.address(), was.role(), was.primary(), was.slots(), 0);
    }
}
