package dev.redismaintenance.threads;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work for keys, like the work queue of client-go. The work for one key never runs twice at the same time, and all
 * requests that wait for the same key are merged into one run. Different keys do not wait for each other while a thread
 * is free.
 */
public final class WorkQueue<K> {
    private static final Logger LOG = LoggerFactory.getLogger(WorkQueue.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(500);
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(300);

    private final Work<K> work;
    private final ScheduledThreadPoolExecutor executor;
    private final Map<K, Future<?>> scheduled = new HashMap<>();
    /** The keys whose work is running. The value says whether the key was added again during that run. */
    private final Map<K, Boolean> running = new HashMap<>();

    private final Map<K, Duration> retries = new HashMap<>();
    /** The earliest time for the next run of each key, as a value of {@link System#nanoTime}. */
    private final Map<K, Long> pausedUntil = new HashMap<>();

    /** The work for one key. */
    @FunctionalInterface
    public interface Work<K> {
        /**
         * Does the work, and returns the delay after which to run it again even if nobody adds the key. After an
         * exception, the queue chooses that delay.
         */
        Optional<Duration> run(K key) throws Exception;
    }

    public WorkQueue(String name, int threads, Work<K> work) {
        this.work = work;
        this.executor = new ScheduledThreadPoolExecutor(threads, DaemonThreads.named(name));
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Returns the pause before the next attempt. The pause is a little longer than the time for which attempts have
     * been failing, so it doubles with each failure, up to a limit.
     */
    public static Duration retryAfter(Duration failing) {
        return Collections.min(List.of(failing.plus(FIRST_RETRY), LONGEST_RETRY));
    }

    /**
     * Schedules the work for this key as soon as possible, and never blocks.
     *
     * <p>If the previous run has asked to be repeated, the key first rests as long as that run took. For example, after
     * a run of 200 ms, the next run starts at least 200 ms later. The rest is at most {@link #LONGEST_PAUSE}, and at
     * most the delay that the run has asked for. Without it, ten restarting pods keep a core busy and make the webhook
     * answer late (measured).
     */
    public synchronized void add(K key) {
        if (running.replace(key, true) == null) {
            long now = System.nanoTime();
            schedule(key, Duration.ofNanos(pausedUntil.getOrDefault(key, now) - now));
        }
    }

    /** Cancels all scheduled work. Work that is already running continues. */
    public synchronized void stop() {
        scheduled.values().forEach(timer -> timer.cancel(false));
        scheduled.clear();
        executor.shutdown();
    }

    private void schedule(K key, Duration delay) {
        if (!executor.isShutdown()) {
            Future<?> timer = executor.schedule(() -> run(key), delay.toNanos(), TimeUnit.NANOSECONDS);
            Optional.ofNullable(scheduled.put(key, timer)).ifPresent(earlier -> earlier.cancel(false));
        }
    }

    private void run(K key) {
        if (!begin(key)) {
            return;
        }
        Optional<Duration> again = Optional.empty();
        boolean failed = true;
        long began = System.nanoTime();
        try {
            again = work.run(key);
            failed = false;
        } catch (RuntimeException e) {
            LOG.error("the work on {} has failed, and is tried again", key, e);
        } catch (Exception e) {
            LOG.warn("{}: {}", key, e.getMessage());
        } finally {
            end(key, again, failed, Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /**
     * Marks the key as running. Returns false for a timer that fired just before it was cancelled: its key is then
     * already running, or no longer scheduled.
     */
    private synchronized boolean begin(K key) {
        if (running.containsKey(key) || !scheduled.containsKey(key)) {
            return false;
        }
        scheduled.remove(key).cancel(false);
        running.put(key, false);
        return true;
    }

    private synchronized void end(K key, Optional<Duration> again, boolean failed, Duration took) {
        Duration failing = retries.getOrDefault(key, Duration.ZERO);
        Optional<Duration> delay = failed ? Optional.of(retryAfter(failing)) : again;
        retries.compute(key, (same, before) -> failed ? failing.plus(delay.orElseThrow()) : null);
        Duration pause = Collections.min(List.of(took, LONGEST_PAUSE, delay.orElse(Duration.ZERO)));
        pausedUntil.compute(key, (same, before) -> pause.isZero() ? null : System.nanoTime() + pause.toNanos());
        if (running.remove(key)) {
            schedule(key, pause);
        } else {
            delay.ifPresent(time -> schedule(key, time));
        }
    }
}
