package dev.redismaintenance.ground;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;

/** Repeats a round of writes in a thread of its own, and counts the rounds that were acknowledged. */
public final class RepeatedWrites implements AutoCloseable {
    private final AtomicInteger rounds = new AtomicInteger();
    private final CompletableFuture<Void> writing;
    private volatile boolean stopped;

    /** @param round gets the numbers from 0 on */
    public RepeatedWrites(IntConsumer round) {
        writing = CompletableFuture.runAsync(
                () -> {
                    while (!stopped) {
                        round.accept(rounds.get());
                        rounds.incrementAndGet();
                        LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
                    }
                },
                task -> Thread.ofPlatform().start(task));
    }

    public void awaitMore(int more) {
        int goal = rounds.get() + more;
        Awaitility.await(more + " more rounds of writes")
                .atMost(Duration.ofSeconds(60))
                .until(() -> rounds.get() >= goal || writing.isDone());
    }

    /** Returns the number of rounds. Fails if a write has failed. */
    public int stop() {
        stopped = true;
        writing.join();
        return rounds.get();
    }

    @Override
    public void close() {
        stop();
    }
}
