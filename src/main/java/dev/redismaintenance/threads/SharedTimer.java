package dev.redismaintenance.threads;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic checks of the operator. */
public final class SharedTimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedTimer.class);
    /**
     * Two periodic checks can be blocked on the API server at the same time. The third thread is left for the check
     * that each maintenance with Ready=True is still safe, which must run on time.
     */
    private static final int THREADS = 3;

    private final ScheduledExecutorService executor =
            Executors.newScheduledThreadPool(THREADS, DaemonThreads.named("timer"));

    /** Repeats a task until it is cancelled. An exception in the task is logged, and does not end the repetition. */
    public Future<?> every(Duration pause, String name, Runnable task) {
        return executor.scheduleWithFixedDelay(
                () -> run(name, task), pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void run(String name, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("{} failed and is tried again", name, e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
