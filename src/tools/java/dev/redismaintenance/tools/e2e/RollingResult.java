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

    /** The operator may choose other roles after pods have moved, so that the cluster can still lose any worker. */
    private boolean rolesChosen() {
        return after.survivesAnyMachine()
                && after.backFrom(before) < after.machines().size();
    }

    /** A drain without the operator is only measured, so it always passes. */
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
