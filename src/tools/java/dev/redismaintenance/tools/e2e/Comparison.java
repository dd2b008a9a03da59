package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The results of one {@link DisruptionCase} with several protections in the same run, and the bars that the operator has to meet. */
record Comparison(DisruptionCase disruption, List<DisruptionResult> results) {
    static final List<Protection> PROTECTIONS = List.of(
            Protection.PLAIN, Protection.TUNED_SIGTERM, Protection.HOOK, Protection.TUNED_HOOK, Protection.WEBHOOK);
    private static final Duration ABOVE_HOOK = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofMillis(400);

    /** One bar, and whether the operator has met it. */
    record Bar(boolean held, String text) {}

    boolean complete() {
        return PROTECTIONS.stream().allMatch(protection -> with(protection).isPresent());
    }

    /** Returns the bars for which the run has the results. */
    List<Bar> bars() {
        List<Bar> bars = new ArrayList<>();
        with(Protection.WEBHOOK).ifPresent(ours -> {
            bars.add(new Bar(ours.nothingLost(), "nothing is lost"));
            with(Protection.HOOK).ifPresent(hook -> bars.add(gap(ours.client().gap(), hook)));
            if (disruption == DisruptionCase.DRAINS) {
                bars.add(new Bar(
                        ours.timed().stream()
                                .flatMap(drain -> drain.attempts().stream())
                                .allMatch(attempts -> attempts <= 2),
                        "each drain succeeds at its second attempt"));
            }
        });
        return bars;
    }

    String text() {
        return DisruptionResult.table(results)
                + bars().stream()
                        .filter(bar -> !bar.held())
                        .map(bar -> "\nThe operator missed this target: " + bar.text() + ".\n")
                        .collect(Collectors.joining());
    }

    /** The hook counts as working if it loses nothing and stays below the limit that applies to the operator otherwise. */
    private static Bar gap(Duration ours, DisruptionResult hook) {
        Duration theirs = hook.client().gap();
        return hook.nothingLost() && theirs.compareTo(LIMIT) < 0
                ? new Bar(
                        ours.compareTo(theirs.plus(ABOVE_HOOK)) <= 0,
                        "the hook works, so the operator may pause writes for %s longer"
                                .formatted(Table.text(ABOVE_HOOK)))
                : new Bar(
                        ours.compareTo(LIMIT) < 0,
                        "the hook fails, so the operator must pause writes for less than " + Table.text(LIMIT));
    }

    Optional<DisruptionResult> with(Protection protection) {
        return results.stream()
                .filter(result -> result.protection() == protection)
                .findFirst();
    }
}
