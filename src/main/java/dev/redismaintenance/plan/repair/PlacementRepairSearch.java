package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a short list of failovers and replica moves after which a cluster survives the loss of any one worker or zone.
 * Replicas change their shards only if failovers are not enough. No pod has to move, so the repair also works with
 * local volumes.
 *
 * <p>The search is greedy. Each change lowers the number of shards that have all copies in one worker or zone, or else
 * the number of primaries that no failover can spread. Every plan is therefore finite, and planning again after each
 * step terminates too.
 */
public final class PlacementRepairSearch {
    /**
     * Limits how many ways of giving one shard a replica are compared, for each kind of move. Small clusters stay below
     * the limit, and in large clusters many of the ways are equivalent.
     */
    private static final int COMPARED = 48;

    private static final Comparator<Rated> BY_GAIN =
            Comparator.comparing(Rated::risks).thenComparingInt(Rated::cost).thenComparingLong(Rated::largestGroup);

    /**
     * Prefers replica moves that never leave a shard without a replica. A search that uses this order can fail to find
     * a complete plan, so other orders are tried too.
     */
    private static final Comparator<Rated> BY_HARM = Comparator.comparing(
                    (Rated one) -> one.option().copies().withoutReplica())
            .thenComparing(BY_GAIN);

    /**
     * Prefers replica moves after which failovers can spread the primaries over the workers. A search that uses this
     * order copies more data, but also finds a plan if two shards cannot swap replicas with each other.
     */
    private static final Comparator<Rated> BY_MAJORITY =
            Comparator.comparingInt((Rated one) -> one.risks().excess()).thenComparing(BY_GAIN);

    private record Risks(int endangered, int excess) implements Comparable<Risks> {
        static Risks of(ClusterLayout layout) {
            return new Risks(layout.endangered().size(), layout.lastingExcess());
        }

        @Override
        public int compareTo(Risks other) {
            return Comparator.comparingInt(Risks::endangered)
                    .thenComparingInt(Risks::excess)
                    .compare(this, other);
        }
    }

    private record Rated(ReplicaSources.Option option, Risks risks) {
        /**
         * Breaks ties between moves; lower is better. Among the shards that would still have all copies in one worker
         * or zone, returns the most that share the same one. Two such shards can repair each other with one swap of
         * replicas only if they are in different workers or zones.
         */
        long largestGroup() {
            ClusterLayout after = option.after();
            return after.endangered().stream()
                    .collect(Collectors.groupingBy(shard -> shard.domains(after.domain()), Collectors.counting()))
                    .values()
                    .stream()
                    .max(Comparator.naturalOrder())
                    .orElse(0L);
        }

        int cost() {
            return 2 * option.copies().all().size() + (option.failover().isPresent() ? 1 : 0);
        }
    }

    private PlacementRepairSearch() {}

    /** Returns whether the loss of some worker or zone would cost a shard or the majority. */
    public static boolean isNeeded(ClusterView view) {
        List<Position> nodes = WorkerLoss.positions(view);
        return FailureDomain.all(view).stream()
                .anyMatch(domain -> !WorkerLoss.worstFirst(nodes, domain).isEmpty());
    }

    /**
     * Returns the plan for the zones if it is complete, because a cluster that survives the loss of a zone also
     * survives the loss of a worker. Otherwise returns the plan for the workers.
     *
     * @param mayCopy whether replicas may change their shards
     */
    public static RepairPlan plan(ClusterView view, boolean mayCopy) {
        if (!isNeeded(view)) {
            return new RepairPlan(List.of(), true);
        }
        return FailureDomain.zones(view)
                .map(zones -> plan(view, zones, mayCopy))
                .filter(RepairPlan::complete)
                .orElseGet(() -> plan(view, FailureDomain.WORKER, mayCopy));
    }

    /**
     * Plans the repair for either workers or zones. The plan turns an empty primary into a replica only if it repairs
     * the placement completely, because an empty primary that the operator can borrow makes each maintenance safer.
     */
    static RepairPlan plan(ClusterView view, FailureDomain domain, boolean mayCopy) {
        ClusterLayout layout = ClusterLayout.of(view, domain, true);
        if (!mayCopy) {
            return withFailovers(List.of(), layout);
        }
        return Stream.of(BY_HARM, BY_GAIN, BY_MAJORITY)
                .map(order -> search(layout, order))
                .filter(RepairPlan::complete)
                .findFirst()
                .orElseGet(() -> search(ClusterLayout.of(view, domain, false), BY_HARM));
    }

    private static RepairPlan search(ClusterLayout start, Comparator<Rated> order) {
        List<PlacementChange> changes = new ArrayList<>();
        // the changes up to the last one that paid off: it made a shard survive a failure, or made the majority of the
        // primaries safe. Later changes would copy data for nothing, and are dropped
        List<PlacementChange> useful = List.of();
        ClusterLayout reached = start;
        for (Optional<Rated> next = best(start, order);
                next.isPresent();
                next = best(next.get().option().after(), order)) {
            ReplicaSources.Option option = next.get().option();
            option.failover().ifPresent(changes::add);
            changes.add(option.copies());
            if (next.get().risks().endangered() < reached.endangered().size()
                    || next.get().risks().excess() == 0) {
                useful = List.copyOf(changes);
                reached = option.after();
            }
        }
        return withFailovers(useful, reached);
    }

    private static Optional<Rated> best(ClusterLayout layout, Comparator<Rated> order) {
        Risks before = Risks.of(layout);
        return optionsByShard(layout, before)
                .map(options -> options.map(option -> new Rated(option, Risks.of(option.after())))
                        .filter(rated -> rated.risks().compareTo(before) < 0)
                        .min(order))
                .filter(Optional::isPresent)
                .findFirst()
                .flatMap(found -> found);
    }

    /**
     * Returns the possible replica moves for each shard that needs a repair. Shards without any replica are repaired
     * first. If another shard got an extra replica meanwhile, Redis could move one of its replicas to the shard that
     * has none, possibly the only replica in sync ({@code clusterHandleSlaveMigration}).
     */
    private static Stream<Stream<ReplicaSources.Option>> optionsByShard(ClusterLayout layout, Risks risks) {
        List<ShardLayout> orphans = layout.shards().stream()
                .filter(shard -> shard.replicas().isEmpty())
                .toList();
        Stream<ShardLayout> crowded =
                risks.excess() > 0 && hasRoomForPrimaries(layout) ? layout.shards().stream() : Stream.empty();
        return (orphans.isEmpty() ? Stream.concat(layout.endangered().stream(), crowded) : orphans.stream())
                .map(shard -> new ReplicaSources(layout, shard))
                .map(sources -> Stream.concat(
                        sources.direct().limit(COMPARED),
                        sources.withSubstitute().limit(COMPARED)));
    }

    private static boolean hasRoomForPrimaries(ClusterLayout layout) {
        Stream<String> ofShards = layout.shards().stream().flatMap(shard -> shard.domains(layout.domain()).stream());
        Stream<String> ofSpares = layout.spares().stream().flatMap(spare -> layout.domain().of(spare).stream());
        int shards = layout.shards().size();
        return Stream.concat(ofShards, ofSpares).distinct().count() * WorkerLoss.mostPrimaries(shards) >= shards;
    }

    private static RepairPlan withFailovers(List<PlacementChange> copies, ClusterLayout start) {
        List<PlacementChange> changes = new ArrayList<>(copies);
        ClusterLayout layout = start;
        for (var next = layout.nextFailover(); next.isPresent(); next = layout.nextFailover()) {
            changes.add(next.get());
            layout = layout.after(next.get());
        }
        return new RepairPlan(changes, layout.endangered().isEmpty() && layout.presentExcess() == 0);
    }
}
