package dev.redismaintenance.threads;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedTimerTest {
    @Test
    void a_task_is_repeated_also_after_it_has_failed() throws InterruptedException {
        CountDownLatch rounds = new CountDownLatch(3);
        try (SharedTimer timer = new SharedTimer()) {
            timer.every(Duration.ofMillis(1), "sweep", () -> {
                rounds.countDown();
                if (rounds.getCount() == 2) {
                    throw new IllegalStateException("the first round fails");
                }
            });

            assertTrue(rounds.await(30, TimeUnit.SECONDS));
        }
    }
}
