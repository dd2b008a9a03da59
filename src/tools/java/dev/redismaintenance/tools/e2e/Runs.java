package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The repeated runs of one measurement. The methods summarize a figure of these runs for a cell of a table.
 *
 * @param failed the number of runs that ended with an error, and so have no result
 */
record Runs<R>(List<R> finished, int failed) {
    /** @param attempts the result of each run, or empty for a run that has failed */
    static <R> Runs<R> of(List<Optional<R>> attempts) {
        List<R> finished = attempts.stream().flatMap(Optional::stream).toList();
        return new Runs<>(finished, attempts.size() - finished.size());
    }

    static <R> Runs<R> single(R result) {
        return new Runs<>(List.of(result), 0);
    }

    Spread<Duration> times(Function<R, Duration> time) {
        return Spread.ofTimes(finished.stream().map(time));
    }

    Spread<Long> counts(ToLongFunction<R> count) {
        return Spread.ofCounts(finished.stream().map(count::applyAsLong));
    }

    long sum(ToLongFunction<R> count) {
        return finished.stream().mapToLong(count).sum();
    }

    /** Adds up losses or errors, because a median would hide a single bad run. Example: "716 in 1 of 3 runs". */
    String total(ToLongFunction<R> count) {
        if (finished.isEmpty()) {
            return "";
        }
        long sum = sum(count);
        return sum == 0 || finished.size() == 1
                ? String.valueOf(sum)
                : sum + " " + share(run -> count.applyAsLong(run) > 0);
    }

    /** Returns "yes" or "no" if all runs agree, and otherwise a text such as "in 2 of 3 runs". */
    String whether(Predicate<R> holds) {
        List<Boolean> answers = finished.stream().map(holds::test).distinct().toList();
        return switch (answers.size()) {
            case 0 -> "";
            case 1 -> Table.yes(answers.getFirst());
            default -> share(holds);
        };
    }

    /** Returns the number of runs with a result, followed by the number of failed runs if any have failed. */
    String number() {
        return finished.size() + (failed == 0 ? "" : ", and **" + failed + " failed**");
    }

    private String share(Predicate<R> holds) {
        return "in %d of %d runs".formatted(finished.stream().filter(holds).count(), finished.size());
    }
}
