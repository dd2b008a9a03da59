package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The benchmarks of large setups that {@code E2E_SCALE_CASES} selects. Each compares the times of some
 * {@link ScaleTrial}s, such as a drain with the operator and with a preStop hook. Cases share the trials they both
 * need.
 */
enum ScaleCase {
    SAMPLE,
    LARGE_DRAIN,
    FIVE_DRAIN,
    FIVE_RESTART,
    LARGE_RESTART,
    WORKERS;

    /**
     * The median time of a trial, divided by the median time of a reference trial.
     *
     * @param limit about twice the ratio that was measured on two cores, so that only a clear regression exceeds it
     */
    record Ratio(String text, ScaleTrial trial, ScaleTrial reference, Time time, double limit) {}

    /** Which time of two trials is compared. */
    enum Time {
        DISRUPTION,
        RETURN,
        PER_POD;

        Duration of(ScaleTrial trial, ScaleResult.Measured result) {
            return switch (this) {
                case DISRUPTION -> result.took();
                case RETURN -> result.back().orElseThrow();
                case PER_POD -> result.took().dividedBy(trial.layout().pods());
            };
        }
    }

    /** Returns the measurements whose results this case checks. Its other measurements are only baselines for them. */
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
        ScaleTrial trial = judged().getFirst();
        return switch (this) {
            case SAMPLE -> List.of(againstHook(trial, 2));
            case LARGE_DRAIN, FIVE_DRAIN ->
                List.of(
                        againstHook(trial, 3),
                        new Ratio(
                                "the return, against the return of 6 pods",
                                trial,
                                ScaleTrial.SAMPLE_DRAIN,
                                Time.RETURN,
                                3));
            case FIVE_RESTART ->
                List.of(new Ratio(
                        "five clusters, against one cluster", trial, ScaleTrial.SAMPLE_RESTART, Time.DISRUPTION, 2));
            case LARGE_RESTART ->
                List.of(new Ratio(
                        "the time for each of 30 pods, against each of 6",
                        trial,
                        ScaleTrial.SAMPLE_RESTART,
                        Time.PER_POD,
                        2));
            case WORKERS ->
                List.of(
                        againstHook(ScaleTrial.TWO_WORKERS, 3),
                        new Ratio(
                                "two workers without a common shard, against one worker",
                                ScaleTrial.TWO_WORKERS,
                                trial,
                                Time.DISRUPTION,
                                2.5));
        };
    }

    private static Ratio againstHook(ScaleTrial trial, double limit) {
        return new Ratio(
                "the drain, against the same drain with the hook", trial, trial.hook(), Time.DISRUPTION, limit);
    }

    /**
     * Returns all trials that this case needs, in their order. The warm-up comes first, because a cold operator would
     * slow down the first trial, and so distort a ratio.
     */
    List<ScaleTrial> trials() {
        return Stream.of(
                        Stream.of(ScaleTrial.WARM_UP),
                        judged().stream(),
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
