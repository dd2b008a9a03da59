package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What came of one {@link LoopCase}.
 *
 * @param rest the time from the last uncordon until nothing of the operator is left
 * @param samePlaces whether every pod has its first worker and its first role again
 */
record LoopResult(
        LoopCase loopCase,
        List<Duration> drains,
        Duration rest,
        boolean slotsMoved,
        long lostKeys,
        Told client,
        boolean samePlaces) {
    private static final int MOST_TIMES_THE_FIRST = 4;

    /**
     * A faster first drain does not lower the limit, because later drains also wait for others: for a replica's sync, for the
     * cluster's budget, and for the retries of kubectl. Measured: 26 s after a first drain of 5 s. At 9c3bad7c, the first took 8 s.
     */
    private static final Duration LEAST_BASELINE = Duration.ofSeconds(8);

    private static final String HEAD = """
            | volumes | pause | protection | longest time without a write | seconds of the drains | at rest after | \
            slots moved | writes | lost | as before |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """;

    static String table(List<LoopResult> results) {
        return results.isEmpty()
                ? ""
                : "\n" + HEAD
                        + results.stream().map(result -> result.line() + "\n").collect(Collectors.joining());
    }

    String line() {
        return Table.cells(
                loopCase.volumes(),
                loopCase.pause().toSeconds() + " s",
                loopCase.protection().text(),
                Table.text(client.gap()) + (client.lost() + lostKeys > 0 ? ", **data lost**" : ""),
                drains.stream()
                        .map(time -> String.valueOf(Math.round(time.toMillis() / 1000.0)))
                        .collect(Collectors.joining(", ")),
                loopCase.protection().annotated() ? Table.text(rest) : "",
                Table.yes(slotsMoved),
                client.acknowledged(),
                client.lost(),
                Table.yes(samePlaces));
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        if (slotsMoved) {
            found.add("slots have moved");
        }
        if (client.lost() + client.stale() + lostKeys > 0) {
            found.add("%d writes and %d loaded keys are lost, and %d reads were stale"
                    .formatted(client.lost(), lostKeys, client.stale()));
        }
        Duration slowest = Collections.max(drains);
        Duration baseline = Collections.max(List.of(drains.getFirst(), LEAST_BASELINE));
        if (slowest.compareTo(baseline.multipliedBy(MOST_TIMES_THE_FIRST)) > 0) {
            found.add("a drain took " + Table.text(slowest) + ", and the first " + Table.text(drains.get(0)));
        }
        return loopCase.protection().annotated()
                ? found.stream().map(text -> loopCase + ": " + text).toList()
                : List.of();
    }
}
