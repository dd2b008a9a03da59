package dev.redismaintenance.plan.repair;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Topology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches all ways to assign the pods of a small cluster to shards, without the planner's code. A layout is a list
 * with the shard of each pod.
 */
final class AllLayouts {
    private static final int SPARE = -1;

    private final List<String> pods;
    private final List<String> workers;
    private final List<Integer> start;
    private final int shards;

    AllLayouts(Topology topology) {
        pods = topology.pods();
        workers = pods.stream().map(topology.machines()::get).toList();
        shards = topology.shards().size();
        start = pods.stream()
                .map(pod -> IntStream.range(0, shards)
                        .filter(shard -> topology.shards().get(shard).contains(pod))
                        .findFirst()
                        .orElse(SPARE))
                .toList();
    }

    private List<String> workersOf(List<Integer> layout, int shard) {
        return IntStream.range(0, pods.size())
                .filter(pod -> layout.get(pod) == shard)
                .mapToObj(workers::get)
                .distinct()
                .toList();
    }

    private boolean isSafe(List<Integer> layout, int shard) {
        return workersOf(layout, shard).size() > 1;
    }

    /**
     * Returns whether the cluster survives the loss of any one worker. Each shard needs copies on two workers. Each
     * primary needs its own worker, because the loss of two out of three or four primaries leaves no majority.
     */
    boolean isResilient(List<Integer> layout) {
        return IntStream.range(0, shards).allMatch(shard -> isSafe(layout, shard))
                && hasOwnWorkers(layout, 0, Set.of());
    }

    private boolean hasOwnWorkers(List<Integer> layout, int shard, Set<String> taken) {
        return shard == shards
                || workersOf(layout, shard).stream()
                        .filter(worker -> !taken.contains(worker))
                        .anyMatch(worker -> hasOwnWorkers(
                                layout,
                                shard + 1,
                                Stream.concat(taken.stream(), Stream.of(worker)).collect(Collectors.toSet())));
    }

    OptionalInt fewestCopies() {
        return distance((layout, pod) -> true);
    }

    boolean isReachableSafely() {
        return distance(this::mayLeave).isPresent();
    }

    private boolean mayLeave(List<Integer> layout, int pod) {
        int shard = layout.get(pod);
        return shard == SPARE
                || (Collections.frequency(layout, shard) > 1
                        && (!isSafe(layout, shard) || isSafe(moved(layout, pod, SPARE), shard)));
    }

    private OptionalInt distance(BiPredicate<List<Integer>, Integer> mayLeave) {
        if (pods.size() < 2 * shards || Set.copyOf(workers).size() < shards) {
            return OptionalInt.empty();
        }
        Set<List<Integer>> seen = new HashSet<>(Set.of(start));
        List<List<Integer>> level = List.of(start);
        for (int copies = 0; !level.isEmpty(); copies++) {
            if (level.stream().anyMatch(this::isResilient)) {
                return OptionalInt.of(copies);
            }
            level = level.stream()
                    .flatMap(layout -> neighbours(layout, mayLeave))
                    .filter(seen::add)
                    .toList();
        }
        return OptionalInt.empty();
    }

    private Stream<List<Integer>> neighbours(List<Integer> layout, BiPredicate<List<Integer>, Integer> mayLeave) {
        return IntStream.range(0, pods.size())
                .boxed()
                .filter(pod -> mayLeave.test(layout, pod))
                .flatMap(pod -> IntStream.range(0, shards).mapToObj(shard -> moved(layout, pod, shard)));
    }

    /**
     * Applies the plan's replica moves, and returns the shard of each pod afterwards. Fails if a move leaves a shard on
     * one worker that had copies on two.
     */
    List<Integer> follow(RepairPlan plan) {
        List<Integer> layout = start;
        for (PlacementChange.Attachment one : plan.attachments()) {
            int pod = pods.indexOf(one.node().name());
            assertTrue(mayLeave(layout, pod), plan.steps()::toString);
            layout = moved(layout, pod, layout.get(pods.indexOf(one.primary().name())));
        }
        return layout;
    }

    private static List<Integer> moved(List<Integer> layout, int pod, int shard) {
        List<Integer> after = new ArrayList<>(layout);
        after.set(pod, shard);
        return after;
    }
}
