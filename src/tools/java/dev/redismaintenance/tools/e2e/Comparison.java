package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runs of one disruption, such as a drain, with the operator and with each alternative, such as a preStop hook. All
 * were measured by the same command.
 */
record Comparison(DisruptionCase disruption, Map<Protection, Runs<DisruptionResult>> runs) {
    static final List<Protection> PROTECTIONS = List.of(
            Protection.PLAIN, Protection.TUNED_SIGTERM, Protection.HOOK, Protection.TUNED_HOOK, Protection.WEBHOOK);

    /**
     * How often kubectl may try to evict one pod in the case {@code drains} before the benchmark reports a regression.
     * The value is the measured number.
     */
    private static final int MOST_ATTEMPTS = 2;

    /**
     * Returns whether the operator and every compared alternative have a result. An incomplete comparison is not
     * written to the benchmark page.
     */
    boolean complete() {
        return PROTECTIONS.stream()
                .filter(disruption::compares)
                .allMatch(protection -> !with(protection).finished().isEmpty());
    }

    /**
     * Returns the limits that the operator's median run exceeds: the pause of writes, and the eviction attempts.
     * {@link DisruptionResult} checks each single run for lost data.
     */
    List<String> violations() {
        Runs<DisruptionResult> ours = with(Protection.WEBHOOK);
        Optional<String> attempts = ours.counts(DisruptionResult::mostAttempts)
                .median()
                .filter(median -> disruption == DisruptionCase.DRAINS && median > MOST_ATTEMPTS)
                .map(median -> "a drain needs %d attempts, and the limit is %d".formatted(median, MOST_ATTEMPTS));
        return Stream.of(PauseLimit.violation(ours.times(run -> run.client().gap())), attempts)
                .flatMap(Optional::stream)
                .map(text -> disruption.text() + ": " + text)
                .toList();
    }

    String table() {
        return DisruptionTable.of(runs.keySet().stream()
                .sorted()
                .map(protection -> DisruptionTable.line(disruption, protection, with(protection)))
                .toList());
    }

    /** Returns the run whose pause of writes is the median of this protection. */
    Optional<DisruptionResult> medianRun(Protection protection) {
        Optional<Duration> median =
                with(protection).times(run -> run.client().gap()).median();
        return with(protection).finished().stream()
                .filter(run -> median.equals(Optional.of(run.client().gap())))
                .findFirst();
    }

    private Runs<DisruptionResult> with(Protection protection) {
        return runs.getOrDefault(protection, Runs.of(List.of()));
    }
}
