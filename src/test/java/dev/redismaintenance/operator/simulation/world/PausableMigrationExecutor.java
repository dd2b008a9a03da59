package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs the operator's background work on slots, and lets a test pause slot migrations. Only one thread runs at a time,
 * so every run of a test behaves the same.
 */
public final class PausableMigrationExecutor implements Executor {
    private final Semaphore yielded = new Semaphore(0);
    private final List<Semaphore> waiting = new ArrayList<>();
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final List<Runnable> queued = new ArrayList<>();
    private boolean paused;

    /** Makes each slot migration from now on wait after its first batch of slots, until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    /** Lets the paused migrations finish, and rethrows their exceptions. */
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

    /**
     * Runs each new task until the task ends or pauses. {@link #execute} cannot run the tasks, because its caller holds
     * a lock that the tasks need.
     */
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
