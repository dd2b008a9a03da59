package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The client's count of acknowledged writes over time. The client prints it in its pod, and the test reads it from the
 * log.
 */
record WriteHistory(List<Sample> samples) {
    static final Duration INTERVAL = Duration.ofMillis(250);
    private static final String PREFIX = "sample ";

    record Sample(Instant time, long acknowledged) {}

    /**
     * The write rate between two samples.
     *
     * @param second the middle of that interval, in seconds
     */
    record Rate(double second, double writesPerSecond) {}

    static WriteHistory parse(String log) {
        return new WriteHistory(log.lines()
                .filter(line -> line.startsWith(PREFIX))
                .map(line -> line.split(" "))
                .map(words -> new Sample(Instant.parse(words[1]), Long.parseLong(words[2])))
                .toList());
    }

    String lines() {
        return samples.stream()
                .map(sample -> PREFIX + sample.time() + " " + sample.acknowledged() + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Returns the write rate between each two samples, at times in seconds since {@code origin}. A busy client samples
     * late, so each rate is divided by the measured interval instead of the planned one.
     */
    List<Rate> rates(Instant origin) {
        return IntStream.range(1, samples.size())
                .mapToObj(i -> rate(origin, samples.get(i - 1), samples.get(i)))
                .toList();
    }

    private static Rate rate(Instant origin, Sample first, Sample second) {
        double from = Duration.between(origin, first.time()).toNanos() / 1e9;
        double to = Duration.between(origin, second.time()).toNanos() / 1e9;
        return new Rate((from + to) / 2, (second.acknowledged() - first.acknowledged()) / (to - from));
    }
}
