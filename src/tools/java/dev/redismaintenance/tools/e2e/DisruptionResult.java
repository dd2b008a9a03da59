package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of one {@link DisruptionCase} with one {@link Protection}.
 *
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
        Told client,
        long lostKeys,
        int restarts,
        int maintenances,
        boolean restored,
        boolean newEpoch,
        List<WriteHistory.Rate> writes) {
    private static final String HEAD = """
            | case | protection | longest time without a write | lost keys | lost writes | failed requests | \
            time of each drain or update | attempts | pod restarts | roles as before |
            |---|---|---|---|---|---|---|---|---|---|
            """;

    /**
     * One drain, eviction or rolling update.
     *
     * @param attempts the highest number of evictions of one pod; empty for an update
     */
    record Timed(Duration took, Optional<Integer> attempts) {}

    boolean nothingLost() {
        return lostKeys == 0 && client.lost() == 0;
    }

    /** Returns the requirements that do not hold. A cluster without the annotation is only measured. */
    List<String> violations() {
        return disruption.requirements().stream()
                .filter(requirement -> protection.annotated() && !requirement.holdsFor(this))
                .map(requirement -> disruption.text() + " requires that " + requirement.text())
                .toList();
    }

    static String table(List<DisruptionResult> results) {
        return results.isEmpty()
                ? ""
                : results.stream().map(DisruptionResult::line).collect(Collectors.joining("\n", "\n" + HEAD, "\n"));
    }

    String line() {
        return Table.cells(
                disruption.text(),
                protection.text(),
                Table.text(client.gap()),
                lostKeys,
                client.lost(),
                client.failed(),
                timed.stream().map(one -> Table.text(one.took())).collect(Collectors.joining("; ")),
                timed.stream()
                        .flatMap(one -> one.attempts().stream())
                        .map(String::valueOf)
                        .collect(Collectors.joining("; ")),
                restarts,
                Table.yes(restored));
    }
}
