package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of one {@link DisruptionCase} with one {@link Protection}.
 *
 * @param untilRest the time from the first step until no maintenance is left and all replicas are in sync
 * @param lostKeys how many of the keys that were loaded before the traffic are missing
 * @param restarts how many pods of servers were created
 * @param maintenances how many NodeMaintenances were created
 * @param restored whether roles and slots are as before
 * @param newEpoch whether the epoch of the cluster has risen, as it does with every failover
 * @param writes the rate of acknowledged writes, by seconds since the first step of the case
 */
record DisruptionResult(
        DisruptionCase disruption,
        Protection protection,
        List<Timed> timed,
        Duration untilRest,
        Told client,
        long lostKeys,
        int restarts,
        int maintenances,
        boolean restored,
        boolean newEpoch,
        List<WriteHistory.Rate> writes) {
    /**
     * One drain, eviction, deletion or rolling update.
     *
     * @param attempts the highest number of evictions of one pod; empty for a deletion or an update
     */
    record Timed(Duration took, Optional<Integer> attempts) {}

    boolean nothingLost() {
        return lostKeys == 0 && client.lost() == 0;
    }

    int mostAttempts() {
        return timed.stream().mapToInt(step -> step.attempts().orElse(0)).max().orElse(0);
    }

    /**
     * Returns the requirements that this run has missed. Runs without the operator serve only for comparison, and are
     * not checked.
     */
    List<String> violations() {
        return disruption.requirements().stream()
                .filter(requirement -> protection.annotated() && !requirement.holdsFor(this))
                .map(requirement -> disruption.text() + " requires that " + requirement.text())
                .toList();
    }

    static String table(List<DisruptionResult> results) {
        return DisruptionTable.of(results.stream().map(DisruptionResult::line).toList());
    }

    String line() {
        return DisruptionTable.line(disruption, protection, Runs.single(this));
    }
}
