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

/** The shards and spares of a cluster at some point of a plan. Unlike a {@link ClusterView}, it is cheap enough for a search. */
final class ClusterLayout {
    private final List<ShardLayout> shards;
    private final List<Member> spares;
    private final FailureDomain domain;

    /** A shard that survives the zones has to survive them also in a plan for the workers. */
    private final List<FailureDomain> allDomains;

    /** The layouts of one search share these answers, by the IDs of a node and a shard's owner. */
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

    /** Returns the shards that have all their copies in one domain. */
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

    /** Returns how many primaries too many the domains have now. */
    int presentExcess() {
        return PrimarySpread.excess(primaries(), primary -> List.of(), domain);
    }

    /** Returns how many primaries too many the domains would have after the best failovers. */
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
