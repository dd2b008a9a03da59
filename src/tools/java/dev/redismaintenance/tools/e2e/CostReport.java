package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges the runs of the {@link CostCase}s that one command has measured, and shows them as a Markdown table. */
record CostReport(Map<CostCase, Runs<CostResult>> cases) {
    /**
     * A drain of ten pods and their return fails the benchmark with more LIST requests for NodeMaintenances than this.
     * The measured number is 6.
     */
    private static final int MOST_LISTS = 50;

    /**
     * A drain of ten pods and their return fails the benchmark with more writes of NodeMaintenances than this. The
     * measured number is 168.
     */
    private static final int MOST_WRITES = 340;

    private static final String HEAD = """
            | events | version | CPU limit | runs | drain | return | CPU time | lists | writes | \
            failed calls of the webhook | lost writes | failed requests | ratio of the medians |
            |---|---|---|---|---|---|---|---|---|---|---|---|---|
            """;

    String table() {
        return cases.isEmpty()
                ? ""
                : cases.keySet().stream().sorted().map(this::line).collect(Collectors.joining("\n", "\n" + HEAD, "\n"));
    }

    String line(CostCase costCase) {
        Runs<CostResult> runs = cases.get(costCase);
        return Table.cells(
                costCase.loop() ? "five drains" : "ten of 30 pods",
                costCase.earlier() ? "earlier" : "present",
                costCase.limited() ? "200m" : "none",
                runs.number(),
                runs.times(CostResult::drain).text(),
                runs.times(CostResult::back).text(),
                runs.times(run -> run.cost().cpu()).text(),
                runs.counts(run -> run.cost().lists()).text(),
                runs.counts(run -> run.cost().writes()).text(),
                runs.total(run -> run.cost().failedCalls()),
                runs.total(CostResult::lost),
                runs.total(CostResult::failedRequests),
                ratios(costCase));
    }

    /**
     * Returns the requirements that the present operator version misses. The earlier version runs only for comparison,
     * and is not checked.
     */
    List<String> violations() {
        return cases.keySet().stream()
                .filter(costCase -> !costCase.earlier())
                .sorted()
                .flatMap(costCase -> violations(costCase).stream().map(text -> costCase + ": " + text))
                .toList();
    }

    private List<String> violations(CostCase costCase) {
        Runs<CostResult> runs = cases.get(costCase);
        List<String> found = new ArrayList<>();
        if (runs.sum(CostResult::lost) > 0) {
            found.add("data is lost");
        }
        if (!runs.finished().stream().allMatch(CostResult::restored)) {
            found.add("the roles are not restored");
        }
        // The CPU limit is meant to starve the operator, so a late answer of its webhook is only reported.
        if (!costCase.limited() && runs.sum(run -> run.cost().failedCalls()) > 0) {
            found.add("a call of the webhook has failed");
        }
        if (costCase == CostCase.PRESENT) {
            tooMany("lists", runs, run -> run.cost().lists(), MOST_LISTS).ifPresent(found::add);
            tooMany("writes", runs, run -> run.cost().writes(), MOST_WRITES).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<String> tooMany(
            String what, Runs<CostResult> runs, ToLongFunction<CostResult> count, int limit) {
        return runs.counts(count)
                .median()
                .filter(median -> median > limit)
                .map(median -> "the median is %d %s, and the limit is %d".formatted(median, what, limit));
    }

    private String ratios(CostCase costCase) {
        Optional<String> ofLimit = costCase.withoutLimit()
                .flatMap(baseline -> ratio(costCase, baseline, CostResult::drain))
                .map(ratio -> Text.of("%.1f times the drain without a limit", ratio));
        Optional<String> ofVersion = costCase.withEarlierVersion()
                .flatMap(baseline -> ratio(costCase, baseline, run -> run.cost().cpu()))
                .map(ratio -> Text.of("%.1f times the CPU time of the earlier version", ratio));
        return Stream.of(ofLimit, ofVersion).flatMap(Optional::stream).collect(Collectors.joining("; "));
    }

    private Optional<Double> ratio(CostCase costCase, CostCase baseline, Function<CostResult, Duration> time) {
        return median(costCase, time)
                .flatMap(ours -> median(baseline, time).map(theirs -> (double) ours.toMillis() / theirs.toMillis()));
    }

    private Optional<Duration> median(CostCase costCase, Function<CostResult, Duration> time) {
        return Optional.ofNullable(cases.get(costCase))
                .flatMap(runs -> runs.times(time).median());
    }
}
