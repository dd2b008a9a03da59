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
 * Judges the risks that arise when pods run on other workers than their snapshot recorded. It applies only to a cluster
 * that could lose any one worker before the maintenance.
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
     * The kinds of failure that the majority of the recorded primaries survived: zones first if they qualify, then
     * workers.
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
     * Returns empty if every pod is on its recorded worker, or if the cluster could not survive the loss of some worker
     * before the maintenance either.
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

    /** Returns the workers that the cluster cannot lose now. The list is empty while other maintenances may still change that. */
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
     * Counts the kinds of failure that would end the majority of the primaries if this node were the primary of its
     * shard. The kinds are the loss of a zone and the loss of a worker.
     */
    public long exposureWith(Member primary) {
        return domains.stream()
                .filter(domain -> !majorityRisksWith(primary, domain).isEmpty())
                .count();
    }

    /**
     * A primary that is still in another maintenance is counted on its recorded worker, because that maintenance may
     * still send the pod back there.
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

    /** Returns the worker or zone that would have too many primaries with the recorded roles, if the present roles avoid that. */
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

    /** Returns whether the node was a primary before. */
    public boolean wasPrimary(Member node) {
        return before.stream()
                .anyMatch(was -> !was.slots().isEmpty() && nodes.id(was.id()).equals(node.id()));
    }

    /** Returns the present names of the pods that run on other workers. */
    public List<String> movedPods() {
        return moved().stream()
                .map(was -> nodes.member(was.id()).orElseThrow().name())
                .toList();
    }

    /** Says which pods run on other workers. */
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
