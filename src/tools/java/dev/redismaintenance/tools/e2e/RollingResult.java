package dev.redismaintenance.tools.e2e;

import java.util.List;

/** The result of servicing every worker. */
record RollingResult(
        RollingTrial trial, List<WorkerResult> turns, Told client, ClusterState before, ClusterState after) {

    /**
     * The result for one worker.
     *
     * @param serviced whether a drain emptied the worker
     * @param attempts the attempts of {@code kubectl drain}; 0 if the maintenance was refused before the drain
     */
    record WorkerResult(String machine, boolean serviced, int attempts) {}

    long serviced() {
        return turns.stream().filter(WorkerResult::serviced).count();
    }

    boolean restored() {
        return before.placement().equals(after.placement());
    }

    /**
     * Returns whether changed roles are acceptable: a pod has ended on another worker, and the new roles let the
     * cluster survive the loss of any one worker.
     */
    private boolean rolesChosen() {
        return after.survivesAnyMachine()
                && after.backFrom(before) < after.machines().size();
    }

    /** Returns whether the run has passed. A drain without the operator runs only for comparison, and always passes. */
    boolean good() {
        return trial.way() == Way.PLAIN_DRAIN
                || (turns.stream()
                                .allMatch(turn ->
                                        turn.serviced() && (turn.attempts() == 1 || trial.way() == Way.AUTOMATIC))
                        && client.lost() == 0
                        && client.stale() == 0
                        && (restored() || rolesChosen())
                        && (after.survivesAnyMachine() || !before.survivesAnyMachine()));
    }
}
