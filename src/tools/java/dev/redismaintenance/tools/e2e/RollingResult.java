package dev.redismaintenance.tools.e2e;

import java.util.List;

/** What came of servicing all machines? */
record RollingResult(RollingTrial roll, List<Turn> turns, Told client, ClusterState before, ClusterState after) {

    /**
     * What came of one machine?
     *
     * @param serviced whether it was emptied by a drain
     * @param attempts of {@code kubectl drain}; 0 where it did not come to that
     */
    record Turn(String machine, boolean serviced, int attempts) {}

    long serviced() {
        return turns.stream().filter(Turn::serviced).count();
    }

    boolean restored() {
        return before.placement().equals(after.placement());
    }

    /** Without us nothing is promised but what is counted. */
    boolean good() {
        return roll.way() == Way.PLAIN_DRAIN
                || (turns.stream()
                                .allMatch(turn ->
                                        turn.serviced() && (turn.attempts() == 1 || roll.way() == Way.AUTOMATIC))
                        && client.lost() == 0
                        && client.stale() == 0
                        && restored()
                        && (after.survivesAnyMachine() || !before.survivesAnyMachine()));
    }
}
