package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of draining a worker on which servers are down.
 *
 * @param drained  whether every drain ended in time
 * @param course   what the drains did, in words
 * @param restored whether the same servers were primaries afterwards as before the drain
 */
record SickResult(SickTrial trial, boolean drained, String course, boolean restored, Told client) {

    /** Returns whether the run has passed. A drain without the operator runs only for comparison, and always passes. */
    boolean good() {
        return trial.way() == Way.PLAIN_DRAIN || (drained && restored && client.lost() == 0 && client.stale() == 0);
    }

    static String table(List<SickResult> results) {
        return results.isEmpty()
                ? ""
                : "\n| worker | way | drain | same primaries | lost writes | failed requests | longest gap |\n"
                        + "| --- | --- | --- | --- | --- | --- | --- |\n"
                        + results.stream().map(SickResult::line).collect(Collectors.joining("\n", "", "\n"));
    }

    String line() {
        return "| %s | %s | %s | %s | %d | %d | %d ms |"
                .formatted(
                        trial.fault().text(),
                        trial.way().text(),
                        course,
                        restored ? "yes" : "no",
                        client.lost(),
                        client.failed(),
                        client.gap().toMillis());
    }
}
