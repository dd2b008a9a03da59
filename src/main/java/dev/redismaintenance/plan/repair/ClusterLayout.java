package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.replica.PrimarySpread;
import dev.redismaintenance.plan.replica.RepairChecks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Models the shards and the empty primaries (spares) of a cluster after some planned failovers and replica moves.
 * Unlike a {@link ClusterView}, the model is cheap enough to copy many times in a search.
 */
final class ClusterLayout {
    private final List<ShardLayout> shards;
    private final List<Member> spares;
    private final FailureDomain domain;

    /**
     * The groupings by worker and by zone. Both are needed, because a plan that spreads the copies over workers must
     * not put all copies of another shard into one zone.
     */
    private final List<FailureDomain> allDomains;

    /**
     * Caches whether a node may be promoted in a shard. The key is the ID of the node and the ID of the shard's
     * original primary. All layouts of one search share the cache.
     */
    private final Map<List<NodeId>, Boolean> promotable;

    private ClusterLayout(
            List<ShardLayout> shards,
            List<Member> spares,
            FailureDomain domain,
            List<FailureDomain> allDomains,
            Map<List<NodeId>, Boolean> promotable) {
        this.shards = shards;
        this.spares = spares;
        this.domain = domain;
        this.allDomains = allDomains;
        this.promotable = promotable;
    }

    static ClusterLayout of(ClusterView view, FailureDomain domain, boolean withSpares) {
        return new ClusterLayout(
                view.voters()
                        .sorted(Comparator.comparing(Member::name))
                        .map(primary -> ShardLayout.of(view, primary))
                        .toList(),
                view.all().stream()
                        .filter(node -> withSpares
                                && node.emptyPrimary()
                                && node.available()
                                && view.replicasOf(node.id()).isEmpty())
                        .sorted(Comparator.comparing(Member::name))
                        .toList(),
                domain,
                FailureDomain.all(view),
                new HashMap<>());
    }

    List<ShardLayout> shards() {
        return shards;
    }

    List<Member> spares() {
        return spares;
    }

    FailureDomain domain() {
        return domain;
    }

    List<FailureDomain> allDomains() {
        return allDomains;
    }

    /** Returns the shards whose primary and replicas all run in the same worker or zone. */
    List<ShardLayout> endangered() {
        return shards.stream().filter(shard -> !shard.survives(domain)).toList();
    }

    ClusterLayout with(ShardLayout changed) {
        List<ShardLayout> after = shards.stream()
                .map(shard -> shard.isSameShard(changed) ? changed : shard)
                .toList();
        return new ClusterLayout(after, spares, domain, allDomains, promotable);
    }

    ClusterLayout withoutSpare(Member node) {
        return new ClusterLayout(
                shards,
                spares.stream().filter(spare -> !spare.id().equals(node.id())).toList(),
                domain,
                allDomains,
                promotable);
    }

    /** Returns the replicas that may take over, the preferred replica first. */
    List<Member> successors(ShardLayout shard) {
        return shard.replicas().stream()
                .filter(node -> promotable.computeIfAbsent(
                        List.of(node.id(), shard.owner().id()),
                        unknown -> node.available()
                                && RepairChecks.againstPromotion(node, shard.owner())
                                        .isEmpty()))
                .sorted(Comparator.comparingLong(RepairChecks::priority))
                .toList();
    }

    /**
     * Returns how many primaries have to leave their workers or zones, so that the loss of any one leaves a majority.
     * For example, the result is 1 if a worker has two of three primaries.
     */
    int presentExcess() {
        return PrimarySpread.excess(primaries(), primary -> List.of(), domain);
    }

    /** Returns how many primaries too many some workers or zones would still have after the best possible failovers. */
    int lastingExcess() {
        return PrimarySpread.excess(primaries(), successorsByPrimary(), domain);
    }

    Optional<PlacementChange.Failover> nextFailover() {
        return PrimarySpread.next(primaries(), successorsByPrimary(), domain)
                .map(next -> new PlacementChange.Failover(next.from(), next.to()));
    }

    ClusterLayout after(PlacementChange.Failover failover) {
        return with(shards.stream()
                .filter(shard -> shard.primary().id().equals(failover.from().id()))
                .findFirst()
                .orElseThrow()
                .afterFailoverTo(failover.to()));
    }

    private List<Member> primaries() {
        return shards.stream().map(ShardLayout::primary).toList();
    }

    private Function<Member, List<Member>> successorsByPrimary() {
        Map<NodeId, ShardLayout> byPrimary = shards.stream()
                .collect(Collectors.toMap(shard -> shard.primary().id(), shard -> shard));
        return primary -> successors(byPrimary.get(primary.id()));
    }
}
