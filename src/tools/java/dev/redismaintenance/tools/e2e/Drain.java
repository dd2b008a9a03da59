package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The result of one {@code kubectl drain}.
 *
 * @param finished whether all pods were evicted
 * @param attempts the highest number of eviction requests for one pod
 */
record Drain(boolean finished, int attempts) {
    private static final Pattern REFUSED = Pattern.compile("error when evicting pods/\"([^\"]+)\"[^\n]*will retry");
    static final Duration SHORT = Duration.ofSeconds(60);
    /** The timeout for automatic drains, which may have to wait for other maintenances. */
    static final Duration LONG = Duration.ofMinutes(5);

    static Drain of(String machine, Duration atMost) {
        try {
            String printed = Kube.typedWithErrors(
                    "drain",
                    machine,
                    "--ignore-daemonsets",
                    "--delete-emptydir-data",
                    "--timeout=" + atMost.toSeconds() + "s");
            printed.lines().filter(REFUSED.asPredicate()).distinct().forEach(line -> Cli.say("#   %s", line));
            return parse(true, printed);
        } catch (IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
            return parse(false, e.getMessage());
        }
    }

    static Drain parse(boolean finished, String printed) {
        Map<String, Long> refusals = REFUSED.matcher(printed)
                .results()
                .collect(Collectors.groupingBy((MatchResult r) -> r.group(1), Collectors.counting()));
        return new Drain(
                finished,
                1 + refusals.values().stream().mapToInt(Long::intValue).max().orElse(0));
    }
}
