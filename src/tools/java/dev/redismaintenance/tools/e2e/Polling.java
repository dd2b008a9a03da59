package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Waits for a condition, and pauses between the checks. This suits checks that cost processor time, such as a run of
 * kubectl or a call to each server.
 */
final class Polling {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private Polling() {}

    static void untilNothing(String what, Duration bound, Supplier<Optional<String>> missing) {
        AtomicBoolean asked = new AtomicBoolean();
        Waiting.untilNothing(what, bound, () -> {
            if (asked.getAndSet(true)) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            return missing.get();
        });
    }

    static void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
