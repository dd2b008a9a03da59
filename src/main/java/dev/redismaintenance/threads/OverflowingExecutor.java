package dev.redismaintenance.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A small thread pool that starts an extra thread for a task that has waited 100 ms in the queue. So tasks that wait
 * for the timeouts of one unresponsive Redis cluster do not delay the tasks of other clusters. While all servers
 * answer, the pool needs only a few threads.
 */
public final class OverflowingExecutor extends ThreadPoolExecutor {
    private static final long PATIENCE_MILLIS = 100;
    private static final int MOST_EXTRA_THREADS = 256;
    private static final long EXTRA_IDLE_SECONDS = 2;

    private final Executor later =
            CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
    private final ThreadPoolExecutor extra;

    public OverflowingExecutor(int threads, ThreadFactory factory) {
        super(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        // DiscardPolicy loses no task: a task that gets no extra thread is still in the queue of the main pool.
        extra = new ThreadPoolExecutor(
                0,
                MOST_EXTRA_THREADS,
                EXTRA_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                factory,
                new DiscardPolicy());
    }

    @Override
    public void execute(Runnable task) {
        AtomicBoolean started = new AtomicBoolean();
        Runnable once = () -> {
            if (started.compareAndSet(false, true)) {
                task.run();
            }
        };
        super.execute(once);
        later.execute(() -> {
            if (!started.get()) {
                extra.execute(once);
            }
        });
    }
}
