package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.threads.DaemonThreads;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the resources that rest as soon as something has changed that they rest on. One question a second for all of them: a call of the
 * SDK for each would cost more than the look at the servers (it copies the resource as JSON).
 */
final class RecheckTrigger extends AbstractEventSource<Void, NodeMaintenance> {
    private static final Logger LOG = LoggerFactory.getLogger(RecheckTrigger.class);

    private final Supplier<List<ResourceID>> disturbed;
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("watchman"));

    RecheckTrigger(Supplier<List<ResourceID>> disturbed) {
        super(Void.class, "watchman");
        this.disturbed = disturbed;
    }

    @Override
    public void start() {
        super.start();
        clock.scheduleWithFixedDelay(this::call, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public void stop() {
        clock.shutdownNow();
        super.stop();
    }

    private void call() {
        try {
            disturbed.get().forEach(id -> getEventHandler().handleEvent(new Event(id)));
        } catch (RuntimeException e) {
            // thrown, it would be the last one
            LOG.warn("nobody was called", e);
        }
    }

    @Override
    public Set<Void> getSecondaryResources(NodeMaintenance primary) {
        return Set.of();
    }
}
