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
 * A small pool whose tasks do not wait behind stuck ones. A task that has not started after a moment gets a thread of its own. So the
 * timeouts of a cluster that does not answer delay no other cluster, and there are few threads while all servers answer.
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
        // a task that gets no extra thread is still in the queue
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
