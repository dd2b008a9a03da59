package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.memory.ClusterMemory;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Instant;
import java.util.function.Consumer;

/** Has a resource reconciled at once. Every resource is also reconciled after a delay, so a call that is lost costs only time. */
final class Wakeups {
    private volatile Consumer<ResourceID> trigger = resource -> {};

    void deliverTo(Consumer<ResourceID> receiver) {
        trigger = receiver;
    }

    void wake(String namespace, String name) {
        trigger.accept(new ResourceID(name, namespace));
    }

    /** Releases the lock of a cluster, and wakes the maintenance that has waited longest for it. */
    void unlock(String namespace, ClusterMemory cluster, Instant now) {
        cluster.unlock(now).ifPresent(next -> wake(namespace, next));
    }
}
