package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.replica.RepairChecks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the ways in which one shard can get a replica in a further worker or zone, without harm to another shard.
 *
 * <p>A spare, or a replica that its own shard can do without (a surplus replica), joins the target shard directly. Any
 * other replica joins only after a substitute is in sync in the replica's present shard. The substitute is a spare, a
 * surplus replica, or a replica of the target shard.
 */
record ReplicaSources(ClusterLayout layout, ShardLayout target) {
    /**
     * One way to give the target shard a replica.
     *
     * @param failover the failover that has to come first if the wanted node is a primary
     */
    record Option(Optional<PlacementChange.Failover> failover, PlacementChange.Copies copies, ClusterLayout after) {}

    /** A node that could move to another shard, with its present shard unless the node is a spare. */
    private record Source(Member node, Optional<ShardLayout> shard, Optional<PlacementChange.Failover> failover) {
        Optional<ShardLayout> rest() {
            return shard.map(own -> own.minus(node));
        }

        ClusterLayout removedFrom(ClusterLayout layout) {
            return rest().map(layout::with).orElseGet(() -> layout.withoutSpare(node));
        }
    }

    /**
     * Returns the ways to give the target shard a node that nobody else needs: an empty primary, or a node that its own
     * shard can do without. The stream is lazy, because a large cluster has thousands of options.
     */
    Stream<Option> direct() {
        return wanted().filter(this::isSurplus)
                .map(source -> new Option(
                        source.failover(),
                        new PlacementChange.Copies(attachment(source, target)),
                        source.removedFrom(layout).with(target.plus(source.node()))));
    }

    Stream<Option> withSubstitute() {
        List<Source> substitutes = Stream.concat(
                        spares(), layout.shards().stream().flatMap(ReplicaSources::replicas))
                .filter(source -> isSurplus(source) || isOfEndangeredTarget(source))
                .sorted(Comparator.comparing(source -> !isSurplus(source)))
                .toList();
        return substitutes.stream()
                .flatMap(substitute -> wanted().filter(source -> replaces(substitute, source))
                        .map(source -> exchange(substitute, source)));
    }

    private Option exchange(Source substitute, Source source) {
        ShardLayout donor = source.shard().orElseThrow();
        ShardLayout waiting = substitute.rest().filter(target::isSameShard).orElse(target);
        boolean withoutReplica =
                waiting.replicas().isEmpty() && !target.replicas().isEmpty();
        List<Member> migrating =
                target.replicas().isEmpty() ? donor.plus(substitute.node()).replicas() : List.of();
        return new Option(
                source.failover(),
                new PlacementChange.Copies(
                        attachment(substitute, donor),
                        Optional.of(attachment(source, target)),
                        withoutReplica,
                        migrating),
                substitute
                        .removedFrom(layout)
                        .with(donor.minus(source.node()).plus(substitute.node()))
                        .with(waiting.plus(source.node())));
    }

    private boolean replaces(Source substitute, Source source) {
        return source.shard()
                .filter(donor -> substitute.shard().filter(donor::isSameShard).isEmpty())
                .filter(donor -> isNoWorse(donor.minus(source.node()).plus(substitute.node()), donor))
                .filter(donor -> RepairChecks.mayReplicate(substitute.node(), donor.owner()))
                .isPresent();
    }

    /**
     * Returns the nodes that may become replicas of the target shard, and that run in a worker or zone where the shard
     * has no copy yet.
     */
    private Stream<Source> wanted() {
        Set<String> present = target.domains(layout.domain());
        List<ShardLayout> others = layout.shards().stream()
                .filter(shard -> !shard.isSameShard(target))
                .toList();
        Stream<Source> replicas = Stream.concat(spares(), others.stream().flatMap(ReplicaSources::replicas));
        return Stream.concat(replicas, others.stream().flatMap(this::formerPrimaries))
                .filter(source -> layout.domain()
                        .of(source.node())
                        .filter(place -> !present.contains(place))
                        .isPresent())
                .filter(source -> RepairChecks.mayReplicate(source.node(), target.owner()))
                .filter(source -> source.failover()
                        .filter(failover -> layout.after(failover).presentExcess() > layout.presentExcess())
                        .isEmpty());
    }

    private Stream<Source> spares() {
        return layout.spares().stream().map(spare -> new Source(spare, Optional.empty(), Optional.empty()));
    }

    private static Stream<Source> replicas(ShardLayout shard) {
        return shard.replicas().stream().map(replica -> new Source(replica, Optional.of(shard), Optional.empty()));
    }

    private Stream<Source> formerPrimaries(ShardLayout shard) {
        return layout.successors(shard).stream()
                .map(successor -> new Source(
                        shard.primary(),
                        Optional.of(shard.afterFailoverTo(successor)),
                        Optional.of(new PlacementChange.Failover(shard.primary(), successor))));
    }

    private boolean isSurplus(Source source) {
        return source.shard()
                .filter(shard -> !isNoWorse(shard.minus(source.node()), shard))
                .isEmpty();
    }

    /**
     * Returns whether the target shard can give up this replica in a swap, because all its copies share one worker or
     * zone anyway. It cannot give up a replica that it needs to satisfy {@code min-replicas-to-write}.
     */
    private boolean isOfEndangeredTarget(Source source) {
        return !target.survives(layout.domain())
                && source.rest()
                        .filter(rest -> rest.isSameShard(target) && acceptsWrites(rest))
                        .isPresent();
    }

    private boolean isNoWorse(ShardLayout after, ShardLayout before) {
        return !after.replicas().isEmpty()
                && acceptsWrites(after)
                && layout.allDomains().stream().allMatch(domain -> after.survives(domain) || !before.survives(domain));
    }

    private static boolean acceptsWrites(ShardLayout shard) {
        return shard.replicas().size() >= shard.primary().minReplicasToWrite();
    }

    private static PlacementChange.Attachment attachment(Source source, ShardLayout shard) {
        return new PlacementChange.Attachment(source.node(), shard.primary());
    }
}
