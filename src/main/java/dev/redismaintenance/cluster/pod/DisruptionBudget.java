package dev.redismaintenance.cluster.pod;

import java.util.Optional;
import java.util.Set;

/**
 * A PodDisruptionBudget that selects Redis pods.
 *
 * @param pods the pods that the budget selects once they are released. For the closed budget, these are the pods that
 *     it selects before they are released
 * @param closed whether this is the closed budget, which blocks all evictions and does not select released pods
 * @param counts the status of the budget; empty until the disruption controller has seen the budget's present spec
 * @param evictsUnready whether an unready pod may be evicted whatever the counts are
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
