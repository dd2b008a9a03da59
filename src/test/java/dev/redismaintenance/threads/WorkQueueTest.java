package dev.redismaintenance.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class WorkQueueTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final AtomicInteger calls = new AtomicInteger();
    private final Semaphore finish = new Semaphore(0);

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).until(condition);
    }

    @Test
    void work_that_fails_is_repeated_until_it_succeeds() {
        WorkQueue<String> queue = new WorkQueue<>("test", 2, key -> {
            if (calls.incrementAndGet() == 1) {
                throw new IOException("no answer");
            }
            return Optional.empty();
        });
        queue.add("cache");
        await(() -> calls.get() == 2);
        queue.stop();
    }

    @Test
    void requests_during_a_run_lead_to_one_more_run_after_it() {
        WorkQueue<String> queue = new WorkQueue<>("test", 2, key -> {
            calls.incrementAndGet();
            finish.acquire();
            return Optional.empty();
        });
        queue.add("cache");
        await(finish::hasQueuedThreads);
        queue.add("cache");
        queue.add("cache");
        assertEquals(1, calls.get());
        finish.release(2);
        await(() -> calls.get() == 2 && finish.availablePermits() == 0);
        queue.stop();
    }

    @Test
    void a_key_whose_work_hangs_holds_up_no_other() {
        WorkQueue<String> queue = new WorkQueue<>("test", 2, key -> {
            if (key.equals("silent")) {
                finish.acquire();
            }
            calls.incrementAndGet();
            return Optional.empty();
        });
        queue.add("silent");
        queue.add("healthy");
        await(() -> calls.get() == 1);
        finish.release();
        queue.stop();
    }

    @Test
    void a_request_after_a_long_run_waits_for_a_pause() {
        List<Long> times = new CopyOnWriteArrayList<>();
        WorkQueue<String> queue = new WorkQueue<>("test", 2, key -> {
            times.add(System.nanoTime());
            if (calls.incrementAndGet() == 1) {
                finish.acquire();
                times.add(System.nanoTime());
            }
            return Optional.of(Duration.ofDays(1));
        });
        queue.add("cache");
        await(finish::hasQueuedThreads);
        queue.add("cache");

        await(() -> System.nanoTime() - times.get(0) > Duration.ofMillis(200).toNanos());
        finish.release();

        await(() -> calls.get() == 2);
        assertTrue(times.get(2) - times.get(1) >= Duration.ofMillis(200).toNanos());
        queue.stop();
    }

    @Test
    void work_runs_again_at_the_time_that_it_names_and_earlier_on_request() {
        WorkQueue<String> queue = new WorkQueue<>(
                "test",
                2,
                key -> Optional.of(calls.incrementAndGet() == 1 ? Duration.ofMillis(1) : Duration.ofDays(1)));
        queue.add("cache");
        await(() -> calls.get() == 2);
        queue.add("cache");
        await(() -> calls.get() == 3);
        queue.stop();
    }

    @Test
    void no_key_runs_twice_at_a_time_and_no_request_is_lost() {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger requested = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        WorkQueue<String> queue = new WorkQueue<>("test", 8, key -> {
            overlaps.addAndGet(inside.getAndIncrement());
            calls.set(requested.get());
            inside.decrementAndGet();
            return Optional.empty();
        });
        for (int i = 0; i < 20_000; i++) {
            requested.incrementAndGet();
            queue.add("cache");
        }
        await(() -> calls.get() == requested.get());
        assertEquals(0, overlaps.get());
        queue.stop();
    }

    @Test
    void the_pause_after_failures_doubles_up_to_half_a_minute() {
        assertEquals(
                List.of(500L, 1000L, 2000L, 30_000L),
                Stream.of(0, 500, 1500, 600_000)
                        .map(failing ->
                                WorkQueue.retryAfter(Duration.ofMillis(failing)).toMillis())
                        .toList());
    }
}
