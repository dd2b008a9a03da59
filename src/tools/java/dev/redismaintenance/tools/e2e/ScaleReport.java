package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges one {@link ScaleCase}, and shows it as Markdown.
 *
 * @param results the runs of each trial that the command has measured, including the trials of other cases
 */
record ScaleReport(ScaleCase scaleCase, Map<ScaleTrial, List<ScaleResult>> results, List<OperatorUsage> operator) {
    private static final String TRIALS = """

            | trial | protection | runs | time | return | longest pause of writes | writes | lost | failed requests | \
            roles restored |
            |---|---|---|---|---|---|---|---|---|---|
            """;
    private static final String RATIOS = """

            | ratio of the medians | measured | the command fails above |
            |---|---|---|
            """;

    boolean complete() {
        return results.keySet().containsAll(scaleCase.trials());
    }

    List<String> violations() {
        List<String> found = new ArrayList<>(failures().toList());
        ran().filter(trial -> trial.protection().annotated())
                .forEach(trial -> faults(trial).forEach(fault -> found.add(trial.text() + ": " + fault)));
        for (ScaleCase.Ratio ratio : scaleCase.ratios()) {
            measured(ratio)
                    .filter(value -> value > ratio.limit())
                    .map(value -> Text.of("%s: %.2f, and the limit is %.1f", ratio.text(), value, ratio.limit()))
                    .ifPresent(found::add);
        }
        int restarts = operator.stream().mapToInt(OperatorUsage::restarts).sum();
        if (restarts > 0) {
            found.add("restarts of the operator: " + restarts);
        }
        return found.stream().map(text -> scaleCase.text() + ": " + text).toList();
    }

    /** Returns the report as Markdown. The operator's warm-up run is shown only if something went wrong in it. */
    String text() {
        Stream<ScaleTrial> shown = ran().filter(
                        trial -> trial != ScaleTrial.WARM_UP || !faults(trial).isEmpty());
        String ratios = lines(scaleCase.ratios().stream().flatMap(ratio -> line(ratio).stream()));
        return TRIALS
                + lines(shown.map(trial -> line(trial, results.get(trial))))
                + (ratios.isEmpty() ? "" : RATIOS + ratios)
                + "\nPeak memory of the operator's pods during the whole command: "
                + operator.stream().map(OperatorUsage::text).collect(Collectors.joining(", and "))
                + ".\n"
                + lines(failures().map(failure -> "\nFailed: " + failure));
    }

    static String line(ScaleTrial trial, List<ScaleResult> outcomes) {
        Runs<ScaleResult.Measured> runs = runs(outcomes);
        return Table.cells(
                trial.text(),
                trial.protection().text(),
                runs.number(),
                runs.times(ScaleResult.Measured::took).text(),
                Spread.ofTimes(runs.finished().stream().flatMap(run -> run.back().stream()))
                        .text(),
                runs.times(run -> run.client().gap()).text(),
                runs.counts(run -> run.client().acknowledged()).text(),
                runs.total(run -> run.client().lost()),
                runs.total(run -> run.client().failed()),
                runs.whether(ScaleResult.Measured::restored));
    }

    private Optional<String> line(ScaleCase.Ratio ratio) {
        return measured(ratio)
                .map(value -> Table.cells(ratio.text(), Text.of("%.1f", value), Text.of("%.1f", ratio.limit())));
    }

    /**
     * Returns what went wrong in the runs of a trial. Lost data or unrestored roles fail it even in a single run, but a
     * long pause of writes fails it only if the median is too long.
     */
    private List<String> faults(ScaleTrial trial) {
        Runs<ScaleResult.Measured> runs = runs(results.get(trial));
        List<String> found = new ArrayList<>();
        long wrong = runs.sum(run -> run.client().lost() + run.client().stale());
        if (wrong > 0) {
            found.add("lost writes and stale reads: " + wrong);
        }
        if (!runs.finished().stream().allMatch(ScaleResult.Measured::restored)) {
            found.add("the roles are not restored");
        }
        if (runs.sum(ScaleResult.Measured::shardsGone) > 0) {
            found.add("both pods of a shard were gone at the same time");
        }
        if (scaleCase.judged().contains(trial)) {
            PauseLimit.violation(runs.times(run -> run.client().gap())).ifPresent(found::add);
        }
        return found;
    }

    private Stream<String> failures() {
        return ran().flatMap(trial -> results.get(trial).stream()
                .filter(ScaleResult.Failed.class::isInstance)
                .map(ScaleResult.Failed.class::cast)
                .map(failed ->
                        "%s, %s: %s".formatted(trial.text(), trial.protection().text(), failed.cause())));
    }

    /** Returns empty if one of the ratio's two trials has no result. */
    private Optional<Double> measured(ScaleCase.Ratio ratio) {
        return medianSeconds(ratio.trial(), ratio.time())
                .flatMap(ours -> medianSeconds(ratio.reference(), ratio.time()).map(reference -> ours / reference));
    }

    private Optional<Double> medianSeconds(ScaleTrial trial, ScaleCase.Time time) {
        return runs(results.getOrDefault(trial, List.of()))
                .times(run -> time.of(trial, run))
                .median()
                .map(median -> median.toMillis() / 1000.0);
    }

    private Stream<ScaleTrial> ran() {
        return scaleCase.trials().stream().filter(results::containsKey);
    }

    private static Runs<ScaleResult.Measured> runs(List<ScaleResult> outcomes) {
        return Runs.of(outcomes.stream()
                .map(outcome -> switch (outcome) {
                    case ScaleResult.Measured measured -> Optional.of(measured);
                    case ScaleResult.Failed _ -> Optional.<ScaleResult.Measured>empty();
                })
                .toList());
    }

    private static String lines(Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }
}
