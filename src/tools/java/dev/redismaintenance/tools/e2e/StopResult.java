package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of one {@link StopCase}. */
record StopResult(StopCase stop, List<Run> runs) {
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_RELEASE = Duration.ofMillis(1500);
    private static final String HEAD = """
            | case | runs | what was timed | time | longest time without a write | lost keys and writes | failed requests | \
            roles as before |
            |---|---|---|---|---|---|---|---|
            """;

    /**
     * One run of the case.
     *
     * @param effect what the client noticed; empty if the case destroys the cluster
     */
    record Run(StopSteps.Outcome outcome, Optional<Effect> effect) {}

    /**
     * What the client has noticed during a run, and the state of the cluster afterwards.
     *
     * @param lostKeys how many of the keys that were loaded before the traffic are missing
     * @param moved whether a pod has ended on another worker, in which case the operator may choose other roles
     */
    record Effect(Told client, long lostKeys, boolean restored, boolean moved) {
        long lost() {
            return lostKeys + client.lost();
        }
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        if (effects().anyMatch(effect -> effect.lost() > 0 || effect.client().stale() > 0)) {
            found.add("data is lost, or a read is stale");
        }
        if (effects().anyMatch(effect -> !effect.restored() && !effect.moved())) {
            found.add("the roles are not as before");
        }
        gaps().median()
                .filter(gap -> gap.compareTo(LONGEST_PAUSE) > 0)
                .ifPresent(gap -> found.add("writes wait for " + Table.text(gap)));
        times().median()
                .filter(time -> stop == StopCase.EVICTION && time.compareTo(LONGEST_RELEASE) > 0)
                .ifPresent(time -> found.add("the release takes " + Table.text(time)));
        return found.stream().map(text -> stop.text() + ": " + text).toList();
    }

    static String table(List<StopResult> results) {
        return results.isEmpty()
                ? ""
                : results.stream().map(StopResult::line).collect(Collectors.joining("\n", "\n" + HEAD, "\n"));
    }

    String line() {
        boolean judged = gaps().median().isPresent();
        return Table.cells(
                stop.text(),
                runs.size(),
                runs.get(runs.size() - 1).outcome().what(),
                times().text(),
                gaps().text(),
                judged ? effects().mapToLong(Effect::lost).sum() : "",
                judged ? effects().mapToLong(effect -> effect.client().failed()).sum() : "",
                judged ? Table.yes(effects().allMatch(Effect::restored)) : "");
    }

    private Stream<Effect> effects() {
        return runs.stream().flatMap(run -> run.effect().stream());
    }

    private Spread<Duration> gaps() {
        return Spread.ofTimes(effects().map(effect -> effect.client().gap()));
    }

    private Spread<Duration> times() {
        return Spread.ofTimes(runs.stream().map(run -> run.outcome().took()));
    }
}
