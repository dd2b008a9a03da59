package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalDouble;

/**
 * What {@link WebhookBench} has measured, and its section of the page.
 *
 * @param millis the time of each answer, in the order of the requests
 */
record WebhookFindings(
        String operator, String api, int pods, int seconds, List<Double> millis, long peakResident, double load) {
    private static final double MOST_MILLIS = 10;
    private static final String PAGE = """

            - Date: %s; commit: %s
            - Command: `BENCH_PARTS=webhook BENCH_PODS=%d BENCH_WINDOW=%d make bench-operator`
            - Measured: %s
            - Machine: %s; %s; load %.1f

            The operator watches all namespaces, beside %,d [unrelated pods](#beside-unrelated-pods) and %,d more in the namespace of its
            six servers. Pods and workers change as described there. As soon as the operator is ready, a client asks the webhook about
            unrelated pods. Like the API server, it uses one open TLS connection. Evictions alternate with deletions, whose requests
            contain the whole pod. A pause of %d ms follows each answer. Every answer counts, and the times include the client's own.

            | answers | first, ms | median, ms | 99th percentile, ms | longest, ms | peak resident, MiB |
            |---|---|---|---|---|---|
            | %,d | %.1f | %.2f | %.2f | %.1f | %d |
            """;

    List<Bar> bars() {
        String what = "answer of the webhook beside " + pods + " pods, ms, 99th percentile";
        return List.of(new Bar("operator", what, OptionalDouble.of(percentile(99)), MOST_MILLIS, false));
    }

    /** Returns the one-line summary for the top of {@code docs/benchmarks/operator.md}. */
    String result() {
        return Text.of("With %,d unrelated pods, it gives 99 %% of its answers within %.1f ms.", pods, percentile(99));
    }

    String text() {
        return Text.of(
                PAGE,
                LocalDate.now(ZoneOffset.UTC),
                Machine.commit(),
                pods,
                seconds,
                operator,
                Machine.description(),
                api,
                load,
                pods,
                pods / 6,
                WebhookBench.PAUSE_MILLIS,
                millis.size(),
                millis.get(0),
                percentile(50),
                percentile(99),
                percentile(100),
                peakResident);
    }

    /** Returns the percentile of the answer times, by the nearest-rank method. */
    private double percentile(int percent) {
        int rank = (int) Math.ceil(millis.size() * percent / 100.0);
        return millis.stream().sorted().toList().get(rank - 1);
    }
}
