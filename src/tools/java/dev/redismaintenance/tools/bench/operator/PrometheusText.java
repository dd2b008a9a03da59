package dev.redismaintenance.tools.bench.operator;

import java.util.stream.Stream;

/** Metrics in the text format of Prometheus. */
record PrometheusText(String text) {

    /** Sums a metric's samples that have all these labels, each given as {@code name="value"}. Throws if there is no such sample. */
    long sum(String metric, String... labels) {
        return (long) text.lines()
                .filter(line ->
                        line.startsWith(metric + "{") && Stream.of(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow(() -> new IllegalStateException("there is no metric " + metric));
    }
}
