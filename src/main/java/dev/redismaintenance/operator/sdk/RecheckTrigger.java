package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.threads.SharedTimer;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Triggers, at an interval, the reconciliation of the resources that a function selects. */
final class RecheckTrigger extends AbstractEventSource<Void, NodeMaintenance> {
    private final Supplier<Future<?>> schedule;
    private Optional<Future<?>> running = Optional.empty();

    RecheckTrigger(SharedTimer timer, Duration pause, String name, Supplier<Stream<ResourceID>> due) {
        super(Void.class, name);
        this.schedule =
                () -> timer.every(pause, name, () -> due.get().map(Event::new).forEach(getEventHandler()::handleEvent));
    }

    @Override
    public void start() {
        super.start();
        running = Optional.of(schedule.get());
    }

    @Override
    public void stop() {
        running.ifPresent(task -> task.cancel(true));
        super.stop();
    }

    @Override
    public Set<Void> getSecondaryResources(NodeMaintenance primary) {
        return Set.of();
    }
}
