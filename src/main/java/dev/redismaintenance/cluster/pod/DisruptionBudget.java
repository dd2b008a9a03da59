package dev.redismaintenance.cluster.pod;

import java.util.Optional;
import java.util.Set;

/**
 * A PodDisruptionBudget that selects pods of servers.
 *
 * @param pods those that it selects once they are released; for the closed budget, before that
 * @param closed it is the budget that leaves released pods out
 * @param counts empty until its controller has seen its present spec
 * @param evictsUnready an unready pod may go whatever the counts are
 * @param owner the resource whose operator would undo a change of the budget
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
