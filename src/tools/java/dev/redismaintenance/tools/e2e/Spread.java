package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The values of one figure in several runs, shown as their median and their range. */
record Spread<T>(List<T> sorted, Function<T, String> format) {
    static Spread<Duration> ofTimes(Stream<Duration> times) {
        return new Spread<>(times.sorted().toList(), Table::text);
    }

    static Spread<Long> ofCounts(Stream<Long> counts) {
        return new Spread<>(counts.sorted().toList(), String::valueOf);
    }

    /** With an even number of values, the median is the higher of the two middle values, so it is a measured value. */
    Optional<T> median() {
        return sorted.stream().skip(sorted.size() / 2).findFirst();
    }

    /** Returns a text such as "70 ms (52 ms to 1.2 s)". The range is left out if its two ends look the same. */
    String text() {
        return median().map(median -> format.apply(median) + range()).orElse("");
    }

    private String range() {
        String lowest = format.apply(sorted.getFirst());
        String highest = format.apply(sorted.getLast());
        return lowest.equals(highest) ? "" : " (" + lowest + " to " + highest + ")";
    }
}
