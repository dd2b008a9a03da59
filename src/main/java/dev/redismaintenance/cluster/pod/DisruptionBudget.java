package dev.redismaintenance.cluster.pod;

import java.util.Optional;
import java.util.Set;

/**
 * A PodDisruptionBudget that selects Redis pods. A pod is "released" once the operator has labelled it as safe to stop.
 *
 * @param pods the pods that the budget selects once they are released. If {@code closed} is true, these are the pods
 *     that it selects before they are released
 * @param closed whether the budget forbids all evictions of its pods, but stops selecting a pod once it is released
 * @param counts the status of the budget; empty until the disruption controller has seen the budget's present spec
 * @param evictsUnready whether the budget always allows the eviction of an unready pod ({@code AlwaysAllow})
 * @param owner the resource of another operator that owns the budget, and would undo a change of it
 */
public record DisruptionBudget(
        String namespace,
        String name,
        Set<String> pods,
        boolean closed,
        Optional<Counts> counts,
        boolean evictsUnready,
        Optional<Reach.Controller> owner) {
    public DisruptionBudget {
        pods = Set.copyOf(pods);
    }

    /**
     * The numbers of pods in the status of the budget.
     *
     * @param allowed {@code disruptionsAllowed}, which alone decides about the eviction of a ready pod ({@code checkAndDecrement})
     * @param failure the message of the condition SyncFailed. The other numbers are outdated then
     */
    public record Counts(int expected, int healthy, int desired, int allowed, Optional<String> failure) {
        public int unhealthy() {
            return Math.max(0, expected - healthy);
        }
    }
}
