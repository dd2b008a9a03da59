package dev.redismaintenance.tools.e2e;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which pods the StatefulSet controller deletes for a rolling update, following
 * {@code stateful_set_control.go}. The simulation acts by these rules, and {@link ControllerCheck} compares them with
 * the real controller. The rules share no code with the operator.
 *
 * @param maxUnavailable present if the feature gate MaxUnavailableStatefulSet is on
 */
public record StatefulSetRules(
        int first, int replicas, int partition, boolean parallel, Optional<Integer> maxUnavailable) {
    /** The state of a pod. A pod that is missing or terminating is not available. */
    public record PodState(boolean outdated, boolean available) {}

    public List<Integer> ordinals() {
        return IntStream.range(first, first + replicas).boxed().toList();
    }

    /** Returns whether a new pod is made from the new template. */
    public boolean updates(int ordinal) {
        return ordinal >= first + partition;
    }

    /** Returns the ordinals to delete, in order. The controller stops at the first refusal. */
    public List<Integer> toDelete(IntFunction<PodState> pods) {
        long unavailable =
                ordinals().stream().filter(n -> !pods.apply(n).available()).count();
        if (!parallel && unavailable > 0) {
            return List.of();
        }
        Stream<Integer> highestFirst = ordinals().stream().filter(this::updates).sorted(Comparator.reverseOrder());
        Stream<Integer> candidates = maxUnavailable.isPresent()
                ? highestFirst
                : highestFirst.takeWhile(
                        n -> pods.apply(n).outdated() || pods.apply(n).available());
        return candidates
                .filter(n -> pods.apply(n).outdated())
                .limit(maxUnavailable
                        .map(most -> Math.max(0, most - unavailable))
                        .orElse(1L))
                .toList();
    }

    public boolean isComplete(IntFunction<PodState> pods) {
        return ordinals().stream()
                .filter(this::updates)
                .allMatch(n -> !pods.apply(n).outdated() && pods.apply(n).available());
    }
}
