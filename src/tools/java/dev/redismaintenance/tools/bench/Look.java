package dev.redismaintenance.tools.bench;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Is it done? Asked every few milliseconds, so that the wait adds nothing that would count. */
final class Look {
    static final Duration INTERVAL = Duration.ofMillis(5);

    private Look() {
    }

    static void until(String what, Duration bound, Callable<Boolean> done) throws TimeoutException {
        try {
            Awaitility.await(what).pollInSameThread().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO).pollInterval(INTERVAL)
                    .atMost(bound).until(done);
        } catch (ConditionTimeoutException e) {
            throw new TimeoutException(what + ": not within " + bound.toSeconds() + " s");
        }
    }
}
