package dev.redismaintenance.operator.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class InServiceQueueTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void a_call_that_fails_is_repeated_until_it_succeeds() {
        InServiceQueue queue = new InServiceQueue((namespace, pod) -> {
            if (calls.incrementAndGet() == 1) {
                throw new KubernetesException("no answer", false, null);
            }
        });
        queue.add("cache", "cache-0");
        Awaitility.await().atMost(PATIENCE).until(() -> calls.get() == 2);
        queue.stop();
    }

    @Test
    void changes_during_a_call_lead_to_another_call_after_it() {
        Semaphore finish = new Semaphore(0);
        InServiceQueue queue = new InServiceQueue((namespace, pod) -> {
            calls.incrementAndGet();
            finish.acquireUninterruptibly();
        });
        queue.add("cache", "cache-0");
        Awaitility.await().atMost(PATIENCE).until(finish::hasQueuedThreads);
        queue.add("cache", "cache-0");
        queue.add("cache", "cache-0");
        assertEquals(1, calls.get());
        finish.release(2);
        Awaitility.await().atMost(PATIENCE).until(() -> calls.get() == 2);
        queue.stop();
    }
}
