package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.Stream;

/**
 * The API server's counts of webhook calls that got no answer.
 *
 * @param open the failed calls after which the API server admitted the request
 * @param closed the failed calls after which the API server refused the request
 */
record FailedCalls(long open, long closed) {
    private static final String OPEN = "apiserver_admission_webhook_fail_open_count{";
    private static final String REJECTED = "apiserver_admission_webhook_rejection_count{";

    static FailedCalls now() {
        return parse(Kube.ctl("get", "--raw", "/metrics"));
    }

    /**
     * Reads the counts for the operator's webhooks from the API server's metrics, and skips those of other software.
     */
    static FailedCalls parse(String metrics) {
        List<String> ours = metrics.lines()
                .filter(line -> line.contains(".redis-maintenance.dev\""))
                .toList();
        return new FailedCalls(
                sum(ours.stream().filter(line -> line.startsWith(OPEN))),
                sum(ours.stream()
                        .filter(line ->
                                line.startsWith(REJECTED) && line.contains("error_type=\"calling_webhook_error\""))));
    }

    FailedCalls since(FailedCalls before) {
        return new FailedCalls(open - before.open, closed - before.closed);
    }

    long total() {
        return open + closed;
    }

    String text() {
        return "%d failed calls of the webhook (%d admitted, %d refused)".formatted(total(), open, closed);
    }

    static long sum(Stream<String> samples) {
        return samples.mapToLong(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))))
                .sum();
    }
}
