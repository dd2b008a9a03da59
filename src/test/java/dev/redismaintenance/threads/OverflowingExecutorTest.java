package dev.redismaintenance.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OverflowingExecutorTest {
    @Test
    void a_task_behind_a_stuck_one_runs_and_runs_only_once() throws InterruptedException {
        OverflowingExecutor pool = new OverflowingExecutor(1, Executors.defaultThreadFactory());
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CountDownLatch ran = new CountDownLatch(1);
        AtomicInteger runs = new AtomicInteger();
        pool.execute(answer::join);
        pool.execute(() -> {
            runs.incrementAndGet();
            ran.countDown();
        });
        boolean overtook = ran.await(30, TimeUnit.SECONDS);
        answer.complete(null);
        pool.shutdown();
        assertTrue(overtook);
        assertTrue(pool.awaitTermination(30, TimeUnit.SECONDS));
        assertEquals(1, runs.get());
    }
}
