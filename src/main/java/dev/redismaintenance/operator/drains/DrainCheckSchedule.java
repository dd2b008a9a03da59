package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when the check for drains runs: every second, and soon after a new request to leave. kubectl repeats an eviction after 5 seconds,
 * so each second counts. Requests that arrive together share one check.
 */
public final class DrainCheckSchedule {
    /** The time in which a change of a pod usually reaches the cache. If it takes longer, the periodic check sees the change. */
    static final Duration TICK = Duration.ofMillis(100);

    private static final int TICKS_BETWEEN_CHECKS = 10;

    private final AtomicBoolean requested = new AtomicBoolean();
    private boolean requestedBeforeLastTick;
    private int ticks;

    /** Asks for a check once a whole tick has passed. Any thread may call it. */
    public void checkSoon() {
        requested.set(true);
    }

    /** Returns whether a check is due. One thread at a time calls it. */
    boolean tick() {
        ticks++;
        boolean due = requestedBeforeLastTick || ticks >= TICKS_BETWEEN_CHECKS;
        requestedBeforeLastTick = requested.getAndSet(false);
        if (due) {
            ticks = 0;
        }
        return due;
    }
}
