package dev.redismaintenance.ground;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Has something happened within a bound, and what was still missing if not? */
public final class Waiting {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    /** What was waited for can never come. */
    static final class Hopeless extends IllegalStateException {
        Hopeless(String message) {
            super(message);
        }
    }

    private Waiting() {
    }

    /**
     * Asks until nothing is missing any more, and returns how long that took. Any exception of the question but {@link Hopeless} counts as an
     * answer. The error says what was missing at last.
     */
    public static Duration untilNothing(String what, Duration bound, Supplier<Optional<String>> missing) {
        long began = System.nanoTime();
        AtomicReference<Optional<String>> last = new AtomicReference<>(Optional.of("no answer"));
        try {
            Awaitility.await().pollInSameThread().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO).pollInterval(INTERVAL).atMost(bound)
                    .until(() -> {
                        last.set(answer(missing));
                        return last.get().isEmpty();
                    });
        } catch (ConditionTimeoutException e) {
            if (last.get().isPresent()) {
                throw new IllegalStateException(what + ": not within " + bound.toSeconds() + " s: " + last.get().get(), e);
            }
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private static Optional<String> answer(Supplier<Optional<String>> missing) {
        try {
            return missing.get();
        } catch (Hopeless e) {
            throw e;
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    static void until(String what, Duration bound, Supplier<Boolean> done) {
        untilNothing(what, bound, () -> done.get() ? Optional.empty() : Optional.of("not yet"));
    }

    static void pause(Duration time) {
        LockSupport.parkNanos(TimeUnit.NANOSECONDS.convert(time));
    }
}
