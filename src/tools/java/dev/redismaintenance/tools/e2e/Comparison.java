package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The runs of one {@link DisruptionCase} with each protection, all measured by the same command. */
record Comparison(DisruptionCase disruption, Map<Protection, Runs<DisruptionResult>> runs) {
    static final List<Protection> PROTECTIONS = List.of(
            Protection.PLAIN, Protection.TUNED_SIGTERM, Protection.HOOK, Protection.TUNED_HOOK, Protection.WEBHOOK);

    /** The attempts that a drain of the case {@code drains} needs with the operator (measured). */
    private static final int MOST_ATTEMPTS = 2;

    /** Whether each protection that the case compares has a result. Only then is the case written to the page. */
    boolean complete() {
        return PROTECTIONS.stream()
                .filter(disruption::compares)
                .allMatch(protection -> !with(protection).finished().isEmpty());
    }

    /** Returns the clear regressions of the operator. {@link DisruptionResult} checks each single run for losses. */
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
