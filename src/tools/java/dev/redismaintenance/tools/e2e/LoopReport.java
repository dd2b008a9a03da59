package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Judges the runs of one {@link LoopCase}, and shows them as a row of a Markdown table. */
record LoopReport(LoopCase loopCase, Runs<LoopResult> runs) {
    private static final int MOST_TIMES_THE_FIRST = 4;

    /**
     * No drain may take more than four times as long as the first, or four times this value if that is more. After a
     * fast first drain, later ones still wait for replicas to sync and for kubectl to retry (measured: 5 s, then 26 s).
     */
    private static final Duration LEAST_BASELINE = Duration.ofSeconds(8);

    private static final String HEAD = """
            | volumes | pause | protection | runs | longest time without a write | seconds of the drains | \
            all drains | at rest after | slots moved | writes | lost | failed requests | as before |
            |---|---|---|---|---|---|---|---|---|---|---|---|---|
            """;

    static String table(List<LoopReport> reports) {
        return reports.isEmpty()
                ? ""
                : reports.stream().map(LoopReport::line).collect(Collectors.joining("\n", "\n" + HEAD, "\n"));
    }

    String line() {
        boolean lost = runs.sum(LoopResult::lostKeysAndWrites) > 0;
        return Table.cells(
                loopCase.volumes(),
                loopCase.pause().toSeconds() + " s",
                loopCase.protection().text(),
                runs.number(),
                runs.times(run -> run.client().gap()).text() + (lost ? ", **data lost**" : ""),
                secondsOfEachDrain(),
                runs.times(LoopResult::allDrains).text(),
                loopCase.protection().annotated() ? runs.times(LoopResult::rest).text() : "",
                runs.whether(LoopResult::slotsMoved),
                runs.counts(run -> run.client().acknowledged()).text(),
                runs.total(run -> run.client().lost()),
                runs.total(run -> run.client().failed()),
                runs.whether(LoopResult::samePlaces));
    }

    /**
     * Returns the requirements that the operator has missed. Cases without the operator run only for comparison, and
     * are not checked.
     */
    List<String> violations() {
        if (!loopCase.protection().annotated()) {
            return List.of();
        }
        List<String> found = new ArrayList<>();
        if (runs.finished().stream().anyMatch(LoopResult::slotsMoved)) {
            found.add("slots have moved");
        }
        long writes = runs.sum(run -> run.client().lost());
        long keys = runs.sum(LoopResult::lostKeys);
        long stale = runs.sum(run -> run.client().stale());
        if (writes + keys + stale > 0) {
            found.add("%d writes and %d loaded keys are lost, and %d reads were stale".formatted(writes, keys, stale));
        }
        runs.times(run -> run.drains().getFirst())
                .median()
                .flatMap(this::slowDrain)
                .ifPresent(found::add);
        return found.stream().map(text -> loopCase + ": " + text).toList();
    }

    private Optional<String> slowDrain(Duration first) {
        Duration limit = Collections.max(List.of(first, LEAST_BASELINE)).multipliedBy(MOST_TIMES_THE_FIRST);
        return runs.times(run -> Collections.max(run.drains()))
                .median()
                .filter(slowest -> slowest.compareTo(limit) > 0)
                .map(slowest -> "a drain took " + Table.text(slowest) + ", and the first " + Table.text(first));
    }

    private String secondsOfEachDrain() {
        int drains = runs.finished().stream()
                .mapToInt(run -> run.drains().size())
                .min()
                .orElse(0);
        return IntStream.range(0, drains)
                .mapToObj(drain ->
                        runs.counts(run -> Math.round(run.drains().get(drain).toMillis() / 1000.0)))
                .map(Spread::text)
                .collect(Collectors.joining(", "));
    }
}
