package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs work on slots, and can keep migrations from advancing. Only one thread runs at a time, so a run is the same every time. */
public final class PausedMoves implements Executor {
    private final Semaphore yielded = new Semaphore(0);
    private final List<Semaphore> waiting = new ArrayList<>();
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final List<Runnable> queued = new ArrayList<>();
    private boolean paused;

    /** From now on a migration stops after its first group of slots. */
    public void pause() {
        paused = true;
    }

    /** Completes the stopped migrations, and throws what they have thrown. */
    public void resume() {
        paused = false;
        startQueued();
        for (Semaphore move : waiting) {
            move.release();
            awaitYield();
        }
        waiting.clear();
        tasks.forEach(CompletableFuture::join);
    }

    @Override
    public void execute(Runnable task) {
        if (paused) {
            tasks.add(CompletableFuture.runAsync(task, queued::add));
        } else {
            task.run();
        }
    }

    /** Runs each new task until it ends or pauses. That cannot happen in {@link #execute}, whose caller holds a lock that tasks need. */
    void startQueued() {
        while (!queued.isEmpty()) {
            startThread(queued.remove(0));
            awaitYield();
        }
    }

    private void startThread(Runnable task) {
        Thread thread = new Thread(
                () -> {
                    task.run();
                    yielded.release();
                },
                "paused-move");
        thread.setDaemon(true);
        thread.start();
    }

    void afterGroup() {
        if (paused) {
            Semaphore resumed = new Semaphore(0);
            waiting.add(resumed);
            yielded.release();
            resumed.acquireUninterruptibly();
        }
    }

    private void awaitYield() {
        try {
            assertTrue(yielded.tryAcquire(1, TimeUnit.MINUTES), "the work on slots neither ends nor pauses");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
