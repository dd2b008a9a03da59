package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What one workload of a client program has experienced.
 *
 * @param longestGap the longest time without a success
 * @param recovered whether the workload had a success just before the end
 */
record WorkloadResult(long errors, Duration longestGap, boolean recovered) {
    private static final long RECENT_MILLIS = 3000;

    /** @param lines the output that {@code hack/clients/README.md} describes; other lines are skipped */
    static WorkloadResult of(List<String> lines, String workload, Instant from, Instant to) {
        long errors = times(lines, workload + " error", from, to).count();
        long last = from.toEpochMilli();
        long gap = 0;
        for (long time : times(lines, workload + " ok", from, to).toList()) {
            gap = Math.max(gap, time - last);
            last = time;
        }
        long silent = to.toEpochMilli() - last;
        return new WorkloadResult(errors, Duration.ofMillis(Math.max(gap, silent)), silent < RECENT_MILLIS);
    }

    /** Returns the values whose write the server has acknowledged. */
    static List<String> acknowledged(List<String> lines) {
        return lines.stream()
                .filter(line -> line.matches("\\d+ write ok \\d+"))
                .map(line -> line.split(" ")[3])
                .toList();
    }

    private static Stream<Long> times(List<String> lines, String what, Instant from, Instant to) {
        return lines.stream()
                .map(Pattern.compile("(\\d+) " + what + " ")::matcher)
                .filter(Matcher::lookingAt)
                .map(line -> Long.parseLong(line.group(1)))
                .filter(time -> time >= from.toEpochMilli() && time <= to.toEpochMilli());
    }

    String text() {
        String gap = String.format(Locale.ROOT, "%.1f s", longestGap.toMillis() / 1000.0);
        return recovered ? gap + (errors == 0 ? "" : ", " + errors + " failed") : "**stopped**";
    }
}
