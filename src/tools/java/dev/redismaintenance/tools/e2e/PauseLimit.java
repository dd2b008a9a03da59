package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Optional;

/** The pause of writes from which a benchmark counts the operator as having become worse. */
final class PauseLimit {
    /** The longest pause of the operator on the page about drains is 295 ms. */
    static final Duration LIMIT = Duration.ofMillis(400);

    private PauseLimit() {}

    static Optional<String> violation(Spread<Duration> pauses) {
        return pauses.median()
                .filter(median -> median.compareTo(LIMIT) > 0)
                .map(median -> "the median pause of writes is %s, and the limit is %s"
                        .formatted(Table.text(median), Table.text(LIMIT)));
    }
}
