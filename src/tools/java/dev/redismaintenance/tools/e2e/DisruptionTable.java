package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats the runs of {@link DisruptionCase}s as Markdown, with one row for each case and protection. */
final class DisruptionTable {
    static final String PAUSE = "longest time without a write";
    static final String TIME = "time of each drain or update";
    private static final String HEAD = """
            | case | protection | runs | %s | lost keys | lost writes | failed requests | %s | attempts | \
            at rest after | pod restarts | roles as before |
            |---|---|---|---|---|---|---|---|---|---|---|---|
            """.formatted(PAUSE, TIME);

    private DisruptionTable() {}

    static String of(List<String> lines) {
        return lines.isEmpty() ? "" : "\n" + HEAD + String.join("\n", lines) + "\n";
    }

    static String line(DisruptionCase disruption, Protection protection, Runs<DisruptionResult> runs) {
        return Table.cells(
                disruption.text(),
                protection.text(),
                runs.number(),
                runs.times(run -> run.client().gap()).text(),
                runs.total(DisruptionResult::lostKeys),
                runs.total(run -> run.client().lost()),
                runs.total(run -> run.client().failed()),
                eachStep(
                        runs,
                        step -> runs.times(run -> run.timed().get(step).took()).text()),
                eachStep(runs, step -> attempts(runs, step).text()),
                runs.times(DisruptionResult::untilRest).text(),
                runs.counts(DisruptionResult::restarts).text(),
                runs.whether(DisruptionResult::restored));
    }

    private static Spread<Long> attempts(Runs<DisruptionResult> runs, int step) {
        return Spread.ofCounts(runs.finished().stream()
                .flatMap(run -> run.timed().get(step).attempts().stream())
                .map(Integer::longValue));
    }

    /**
     * Formats one figure for each timed step of a case, such as each of its three drains. All runs have the same steps.
     */
    private static String eachStep(Runs<DisruptionResult> runs, IntFunction<String> figure) {
        int steps = runs.finished().stream()
                .mapToInt(run -> run.timed().size())
                .min()
                .orElse(0);
        return IntStream.range(0, steps)
                .mapToObj(figure)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }
}
