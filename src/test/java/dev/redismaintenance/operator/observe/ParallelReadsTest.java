package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.KubernetesException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ParallelReadsTest {
    private final ParallelReads<String> reads = new ParallelReads<>(task -> new Thread(task).start());

    @Test
    void a_slow_read_does_not_hold_back_the_result_of_a_quick_one() throws KubernetesException {
        CompletableFuture<String> slow = new CompletableFuture<>();
        reads.start(slow::join);
        reads.start(() -> "quick");
        assertEquals(List.of("quick"), reads.awaitMore());
        assertFalse(reads.complete());
        slow.complete("slow");
        assertEquals(List.of("slow", "quick"), reads.awaitMore());
        assertTrue(reads.complete());
    }

    @Test
    void the_failure_of_a_read_reaches_the_caller() {
        KubernetesException failure = KubernetesException.ofRefusal("refused", new IllegalStateException());
        reads.start(() -> {
            throw failure;
        });
        assertSame(failure, assertThrows(KubernetesException.class, reads::awaitMore));
    }
}
