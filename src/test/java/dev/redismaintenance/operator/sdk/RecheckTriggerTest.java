package dev.redismaintenance.operator.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.threads.SharedTimer;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Is every resource called again and again? */
class RecheckTriggerTest {
    private static final List<ResourceID> IDS = List.of(new ResourceID("one", "cache"), new ResourceID("two", "cache"));

    private final BlockingQueue<ResourceID> called = new LinkedBlockingQueue<>();

    private ResourceID next() throws InterruptedException {
        return called.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void every_resource_is_called_in_every_round_also_after_one_that_failed() throws InterruptedException {
        AtomicInteger calls = new AtomicInteger();
        SharedTimer timer = new SharedTimer();
        RecheckTrigger sweep = new RecheckTrigger(timer, Duration.ofMillis(1), "sweep", IDS::stream);
        sweep.setEventHandler(event -> {
            called.add(event.getRelatedCustomResourceID());
            if (calls.incrementAndGet() == 1) {
                throw new IllegalStateException("the first call of all fails");
            }
        });
        sweep.start();
        try {
            assertEquals(IDS.get(0), next(), "the round that fails");
            for (int round = 0; round < 3; round++) {
                for (ResourceID id : IDS) {
                    assertEquals(id, next());
                }
            }
        } finally {
            sweep.stop();
            timer.close();
        }
    }
}
