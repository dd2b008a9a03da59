package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of {@code make soak}.
 *
 * @param events the events that have run, followed by the wait until the operator has finished
 * @param failures empty if the run has passed
 */
record SoakReport(long seed, List<Timed> events, FailedCalls failedCalls, Told client, List<String> failures) {

    /** @param failedCalls the calls of the webhook that have failed during this event */
    record Timed(String text, Duration took, long failedCalls) {}

    String text() {
        String rows = events.stream()
                .map(event -> Table.cells(event.text(), Table.text(event.took()), event.failedCalls()) + "\n")
                .collect(Collectors.joining());
        return """

                | event | time | failed calls |
                |---|---|---|
                %s
                SEED=%d has %s: %s. Of %d acknowledged writes %d are lost, and %d requests have failed.
                """.formatted(
                        rows,
                        seed,
                        failures.isEmpty() ? "passed" : "failed",
                        failedCalls.text(),
                        client.acknowledged(),
                        client.lost(),
                        client.failed());
    }
}
