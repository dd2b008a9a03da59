package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    static Drain of(String machine, Duration atMost, String... options) {
        try {
            return parse(true, kubectl(machine, atMost, options));
        } catch (IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
            return parse(false, e.getMessage());
        }
    }

    /**
     * Starts the drain again if a call of a webhook has failed, because kubectl gives up on that error. Any other
     * failure is thrown.
     */
    static void untilFinished(String machine, Duration atMost, String... options) {
        Instant end = Instant.now().plus(atMost);
        while (true) {
            try {
                kubectl(machine, Duration.between(Instant.now(), end).plusSeconds(1), options);
                return;
            } catch (IllegalStateException e) {
                if (!e.getMessage().contains("failed calling webhook")
                        || Instant.now().plus(Evictions.RETRY).isAfter(end)) {
                    throw e;
                }
                Cli.say("# %s", e.getMessage());
                Polling.pause(Evictions.RETRY);
            }
        }
    }

    private static String kubectl(String machine, Duration atMost, String... options) {
        Stream<String> command = Stream.of(
                "drain",
                machine,
                "--ignore-daemonsets",
                "--delete-emptydir-data",
                "--timeout=" + atMost.toSeconds() + "s");
        String printed =
                Kube.typedWithErrors(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        printed.lines().filter(REFUSED.asPredicate()).distinct().forEach(line -> Cli.say("#   %s", line));
        return printed;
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
