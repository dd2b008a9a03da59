package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.memory.Topology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds out by exhaustive search whether any sequence of safe steps lets a worker go down. The search shares no code
 * with the planner, and knows three steps. A replica takes over its shard. A primary gives all its slots to another
 * primary. A pod moves to another worker if it owns no slot and is not the only copy of its shard. A spare node never
 * moves, because the operator evicts only the pods of shards.
 */
public final class SafeStepSearch {
    private final int count;
    private final List<Boolean> bound;

    /**
     * One state of the search. Each list has one entry for each pod.
     *
     * @param shards the index of each pod's primary; a primary has its own index
     * @param owns whether each pod owns slots
     * @param here whether each pod is on the worker that is to go down
     */
    private record State(List<Integer> shards, List<Boolean> owns, List<Boolean> here) {}

    private SafeStepSearch(int count, List<Boolean> bound) {
        this.count = count;
        this.bound = bound;
    }

    /**
     * Returns whether safe steps can free the worker of all slots.
     *
     * @param there the pods on the worker
     * @param bound the pods that cannot run on any other worker
     */
    public static boolean exists(Topology topology, List<String> there, Set<String> bound) {
        List<String> pods = topology.pods();
        List<Integer> shards = pods.stream()
                .map(pod -> topology.shards().stream()
                        .filter(s -> s.contains(pod))
                        .findFirst()
                        .map(s -> pods.indexOf(s.get(0)))
                        .orElse(pods.indexOf(pod)))
                .toList();
        List<Boolean> owns = pods.stream()
                .map(pod -> topology.shards().stream().anyMatch(s -> s.get(0).equals(pod)))
                .toList();
        List<Boolean> stays = pods.stream()
                .map(pod -> bound.contains(pod) || topology.spares().contains(pod))
                .toList();
        return new SafeStepSearch(pods.size(), stays)
                .search(new State(
                        shards, owns, pods.stream().map(there::contains).toList()));
    }

    private boolean search(State first) {
        Set<State> seen = new HashSet<>(Set.of(first));
        Deque<State> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            State state = open.poll();
            if (IntStream.range(0, count)
                    .noneMatch(i -> state.owns().get(i) && state.here().get(i))) {
                return true;
            }
            next(state).stream().filter(seen::add).forEach(open::add);
        }
        return false;
    }

    private List<State> next(State s) {
        List<State> all = new ArrayList<>();
        for (int a = 0; a < count; a++) {
            int pod = a;
            boolean primary = s.shards().get(a) == a;
            if (!s.owns().get(a) && s.here().get(a) && !bound.get(a)) {
                all.add(new State(s.shards(), s.owns(), with(s.here(), a, false)));
            }
            for (int b = 0; b < count; b++) {
                boolean other = a != b && s.owns().get(a);
                if (other && s.shards().get(b) == a) {
                    int heir = b;
                    all.add(new State(
                            s.shards().stream()
                                    .map(shard -> shard == pod ? heir : shard)
                                    .toList(),
                            with(with(s.owns(), a, false), b, true),
                            s.here()));
                } else if (other && primary && s.shards().get(b) == b) {
                    all.add(new State(s.shards(), with(with(s.owns(), a, false), b, true), s.here()));
                }
            }
        }
        return all;
    }

    private static List<Boolean> with(List<Boolean> all, int index, boolean value) {
        List<Boolean> changed = new ArrayList<>(all);
        changed.set(index, value);
        return List.copyOf(changed);
    }
}
