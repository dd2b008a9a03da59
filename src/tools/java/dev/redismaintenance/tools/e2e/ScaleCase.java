package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** What {@code E2E_SCALE_CASES} selects: some trials, and the ratios that they have to keep. Cases of one run share their trials. */
enum ScaleCase {
    SAMPLE,
    LARGE_DRAIN,
    FIVE_DRAIN,
    FIVE_RESTART,
    LARGE_RESTART,
    WORKERS;

    /** The time of a trial, divided by that of a reference, may be at most the limit. */
    record Ratio(String text, ScaleTrial trial, ScaleTrial reference, Time time, double limit) {}

    /** Which time of two trials is compared. */
    enum Time {
        DISRUPTION,
        RETURN,
        PER_POD;

        double seconds(ScaleTrial trial, ScaleResult.Measured result) {
            return switch (this) {
                case DISRUPTION -> result.took().toMillis() / 1000.0;
                case RETURN -> result.back().orElseThrow().toMillis() / 1000.0;
                case PER_POD ->
                    result.took().toMillis() / 1000.0 / trial.layout().pods();
            };
        }
    }

    /** Returns the trials of the operator that this case judges. */
    List<ScaleTrial> judged() {
        return switch (this) {
            case SAMPLE -> List.of(ScaleTrial.SAMPLE_DRAIN);
            case LARGE_DRAIN -> List.of(ScaleTrial.LARGE_DRAIN);
            case FIVE_DRAIN -> List.of(ScaleTrial.FIVE_DRAIN);
            case FIVE_RESTART -> List.of(ScaleTrial.FIVE_RESTART);
            case LARGE_RESTART -> List.of(ScaleTrial.LARGE_RESTART);
            case WORKERS -> List.of(ScaleTrial.ONE_WORKER, ScaleTrial.TWO_WORKERS, ScaleTrial.COMMON_SHARD);
        };
    }

    List<Ratio> ratios() {
        ScaleTrial trial = judged().get(0);
        return switch (this) {
            case SAMPLE -> List.of(againstHook(trial));
            case LARGE_DRAIN, FIVE_DRAIN ->
                List.of(
                        againstHook(trial),
                        new Ratio(
                                "the return, against that of 6 pods", trial, ScaleTrial.SAMPLE_DRAIN, Time.RETURN, 3));
            case FIVE_RESTART ->
                List.of(new Ratio(
                        "the restart, against that of one cluster",
                        trial,
                        ScaleTrial.SAMPLE_RESTART,
                        Time.DISRUPTION,
                        1.5));
            case LARGE_RESTART ->
                List.of(new Ratio(
                        "the restart per pod, against that of 6 pods",
                        trial,
                        ScaleTrial.SAMPLE_RESTART,
                        Time.PER_POD,
                        1.25));
            case WORKERS ->
                List.of(new Ratio(
                        "two workers without a common shard, against one",
                        ScaleTrial.TWO_WORKERS,
                        trial,
                        Time.DISRUPTION,
                        1.5));
        };
    }

    private static Ratio againstHook(ScaleTrial trial) {
        return new Ratio("the drain, against the hook's", trial, trial.hook(), Time.DISRUPTION, 1.3);
    }

    /** Returns all trials that this case needs, in the order of a run. A cold operator would make a reference slow, and its bar easy. */
    List<ScaleTrial> trials() {
        return Stream.of(
                        Stream.of(ScaleTrial.WARM_UP),
                        judged().stream(),
                        judged().stream().map(ScaleTrial::hook),
                        ratios().stream().map(Ratio::reference))
                .flatMap(Function.identity())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the name in {@code E2E_SCALE_CASES}. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
