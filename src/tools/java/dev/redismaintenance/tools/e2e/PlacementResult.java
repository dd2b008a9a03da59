package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one {@link PlacementCase}.
 *
 * @param took the time from the last disruption until every cluster could survive the loss of a worker, according to
 *     both the servers and the operator
 * @param steps the messages of the Kubernetes events in which the operator reported its repair
 */
record PlacementResult(PlacementCase of, Duration took, List<String> steps, Told client) {
    /**
     * An election, or a failover that the servers abandon, pauses the writes for five seconds or more. This limit
     * detects both.
     */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    List<String> violations() {
        Stream<Optional<String>> all = Stream.of(
                Optional.of("writes were lost, or reads were stale").filter(text -> client.lost() + client.stale() > 0),
                Optional.of("writes paused for " + Table.text(client.gap()))
                        .filter(text -> client.gap().compareTo(LONGEST_PAUSE) > 0),
                Optional.of("the repair took " + Table.text(took)).filter(text -> took.compareTo(of.limit()) > 0));
        return all.flatMap(Optional::stream)
                .map(text -> of.text() + ": " + text)
                .toList();
    }

    String line() {
        return Table.cells(
                of.text(),
                Table.text(took),
                count("Attach|Return"),
                count("Fail over"),
                Table.text(client.gap()),
                client.failed(),
                client.acknowledged(),
                client.lost());
    }

    private long count(String verbs) {
        return steps.stream().filter(step -> step.matches("(" + verbs + ") .*")).count();
    }

    static String table(List<PlacementResult> results) {
        String head = """

                | run | resilient after | copies | failovers | longest time without a write | errors | writes | lost |
                | --- | --- | --- | --- | --- | --- | --- | --- |
                """;
        return results.isEmpty()
                ? ""
                : head + results.stream().map(result -> result.line() + "\n").collect(Collectors.joining());
    }
}
