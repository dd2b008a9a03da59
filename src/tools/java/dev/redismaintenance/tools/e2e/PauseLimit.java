package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Optional;

/** Fails a benchmark if the operator's median pause of writes exceeds a fixed limit. */
final class PauseLimit {
    /** Leaves some room above 295 ms, the operator's longest pause in {@code docs/benchmarks/drain.md}. */
    static final Duration LIMIT = Duration.ofMillis(400);

    private PauseLimit() {}

    static Optional<String> violation(Spread<Duration> pauses) {
        return pauses.median()
                .filter(median -> median.compareTo(LIMIT) > 0)
                .map(median -> "the median pause of writes is %s, and the limit is %s"
                        .formatted(Table.text(median), Table.text(LIMIT)));
    }
}
