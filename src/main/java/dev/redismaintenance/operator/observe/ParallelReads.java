package dev.redismaintenance.operator.observe;

import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs reads in parallel, and returns the early results without waiting for the slow reads. The slow reads continue in
 * the background.
 */
final class ParallelReads<T> {
    /**
     * How long to wait for a further result after the latest result. A server that does not answer takes two seconds to
     * time out, while a healthy cluster answers in a fraction of this wait.
     */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final Executor executor;
    private final List<CompletableFuture<T>> reads = new ArrayList<>();
    private List<CompletableFuture<T>> running = new ArrayList<>();

    interface Read<T> {
        T get() throws KubernetesException;
    }

    ParallelReads(Executor executor) {
        this.executor = executor;
    }

    void start(Read<T> read) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read.get();
                    } catch (KubernetesException e) {
                        throw new CompletionException(e);
                    }
                },
                executor);
        reads.add(result);
        running.add(result);
    }

    /**
     * Waits until at least one more read has ended, and then for as long as further reads end in quick succession.
     * Returns all results so far, in the order in which the reads were started.
     */
    List<T> awaitMore() throws KubernetesException {
        try {
            anyRunning().join();
            int before;
            do {
                before = running.size();
                running = running.stream().filter(read -> !read.isDone()).toList();
                if (!running.isEmpty() && running.size() < before) {
                    anyRunning()
                            .completeOnTimeout(PATIENCE, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                            .join();
                }
            } while (running.size() < before);
            return reads.stream()
                    .filter(CompletableFuture::isDone)
                    .map(CompletableFuture::join)
                    .toList();
        } catch (CompletionException e) {
            if (e.getCause() instanceof KubernetesException failure) {
                throw failure;
            }
            throw e;
        }
    }

    boolean complete() {
        return running.isEmpty();
    }

    private CompletableFuture<Object> anyRunning() {
        return CompletableFuture.anyOf(running.toArray(CompletableFuture[]::new));
    }
}
