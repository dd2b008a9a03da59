package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges one {@link ScaleCase} by the results of a run, and shows it as Markdown. */
record ScaleReport(ScaleCase scaleCase, Map<ScaleTrial, ScaleResult> results, List<OperatorUsage> operator) {
    private static final Duration ABOVE_HOOK = Duration.ofMillis(100);
    private static final String TRIALS = """

            | trial | protection | time | return | longest pause of writes | writes | lost | failed requests | roles restored |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """;
    private static final String BARS = """

            | bar | limit | measured | result |
            | --- | --- | --- | --- |
            """;

    record Bar(String text, String limit, String measured, boolean held) {}

    boolean complete() {
        return results.keySet().containsAll(scaleCase.trials());
    }

    /** Returns the bars whose trials have run. A bar that needs a failed trial is missed. */
    List<Bar> bars() {
        List<Bar> bars = new ArrayList<>();
        scaleCase.ratios().forEach(ratio -> ratio(ratio).ifPresent(bars::add));
        for (ScaleTrial trial : scaleCase.judged()) {
            pause(trial).ifPresent(bars::add);
            measured(trial).ifPresent(result -> bars.addAll(safety(trial, result)));
        }
        // The warm-up and the references must be safe too, but get a row only if they are not.
        ran().filter(trial ->
                        trial.protection().annotated() && !scaleCase.judged().contains(trial))
                .flatMap(trial -> measured(trial).stream().flatMap(result -> safety(trial, result).stream()))
                .filter(bar -> !bar.held())
                .forEach(bars::add);
        int restarts = operator.stream().mapToInt(OperatorUsage::restarts).sum();
        bars.add(new Bar("restarts of the operator", "0", String.valueOf(restarts), restarts == 0));
        return bars;
    }

    List<String> violations() {
        Stream<String> missed =
                bars().stream().filter(bar -> !bar.held()).map(bar -> bar.text() + ": " + bar.measured());
        return Stream.concat(failures(), missed)
                .map(text -> scaleCase.text() + ": " + text)
                .toList();
    }

    String text() {
        return TRIALS
                + lines(ran().map(trial -> line(trial, results.get(trial))))
                + BARS
                + lines(bars().stream()
                        .map(bar -> Table.cells(
                                bar.text(), bar.limit(), bar.measured(), bar.held() ? "held" : "**missed**")))
                + footer();
    }

    /** Returns the text for the manual. It leaves out the bars, the warm-up, and the trials that an earlier case shows. */
    String page() {
        return TRIALS + lines(ran().filter(this::isShown).map(trial -> line(trial, results.get(trial)))) + footer();
    }

    private boolean isShown(ScaleTrial trial) {
        return trial != ScaleTrial.WARM_UP
                && Stream.of(ScaleCase.values())
                        .takeWhile(earlier -> earlier != scaleCase)
                        .noneMatch(earlier -> earlier.trials().contains(trial));
    }

    private String footer() {
        return "\nPeak memory of the operator's pods in the whole run: "
                + operator.stream().map(OperatorUsage::text).collect(Collectors.joining(", and "))
                + ".\n"
                + lines(failures().map(failure -> "\nFailed: " + failure));
    }

    static String line(ScaleTrial trial, ScaleResult outcome) {
        if (!(outcome instanceof ScaleResult.Measured result)) {
            return Table.cells(trial.text(), trial.protection().text(), "**failed**", "", "", "", "", "", "");
        }
        Told client = result.client();
        return Table.cells(
                trial.text(),
                trial.protection().text(),
                Table.text(result.took()),
                result.back().map(Table::text).orElse(""),
                Table.text(client.gap()),
                client.acknowledged(),
                client.lost(),
                client.failed(),
                Table.yes(result.restored()));
    }

    private Stream<ScaleTrial> ran() {
        return scaleCase.trials().stream().filter(results::containsKey);
    }

    private Stream<String> failures() {
        return ran().flatMap(trial -> results.get(trial) instanceof ScaleResult.Failed failed
                ? Stream.of(
                        "%s, %s: %s".formatted(trial.text(), trial.protection().text(), failed.cause()))
                : Stream.empty());
    }

    private Optional<Bar> ratio(ScaleCase.Ratio ratio) {
        String limit = times(ratio.limit());
        return compared(ratio.text(), limit, ratio.trial(), ratio.reference(), (ours, reference) -> {
            double value =
                    ratio.time().seconds(ratio.trial(), ours) / ratio.time().seconds(ratio.reference(), reference);
            return new Bar(ratio.text(), limit, times(value), value <= ratio.limit());
        });
    }

    private Optional<Bar> pause(ScaleTrial trial) {
        String text = trial.text() + ": pause of writes, above the hook's";
        String limit = Table.text(ABOVE_HOOK);
        return compared(text, limit, trial, trial.hook(), (ours, hook) -> {
            Duration above = ours.client().gap().minus(hook.client().gap());
            return new Bar(text, limit, above.toMillis() + " ms", above.compareTo(ABOVE_HOOK) <= 0);
        });
    }

    private interface Judge {
        Bar bar(ScaleResult.Measured ours, ScaleResult.Measured reference);
    }

    private Optional<Bar> compared(String text, String limit, ScaleTrial trial, ScaleTrial reference, Judge judge) {
        if (!results.containsKey(trial) || !results.containsKey(reference)) {
            return Optional.empty();
        }
        return measured(trial)
                .flatMap(ours -> measured(reference).map(theirs -> judge.bar(ours, theirs)))
                .or(() -> Optional.of(new Bar(text, limit, "a trial failed", false)));
    }

    private static List<Bar> safety(ScaleTrial trial, ScaleResult.Measured result) {
        long wrong = result.client().lost() + result.client().stale();
        int gone = result.shardsGone();
        List<Bar> bars = new ArrayList<>();
        bars.add(new Bar(trial.text() + ": lost writes and stale reads", "0", String.valueOf(wrong), wrong == 0));
        bars.add(new Bar(trial.text() + ": roles restored", "yes", Table.yes(result.restored()), result.restored()));
        if (trial == ScaleTrial.COMMON_SHARD || gone > 0) {
            bars.add(new Bar(
                    trial.text() + ": shards whose pods did not leave in turn", "0", String.valueOf(gone), gone == 0));
        }
        return bars;
    }

    private Optional<ScaleResult.Measured> measured(ScaleTrial trial) {
        return results.get(trial) instanceof ScaleResult.Measured result ? Optional.of(result) : Optional.empty();
    }

    private static String times(double ratio) {
        return String.format(Locale.ROOT, "%.2f times", ratio);
    }

    private static String lines(Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }
}
