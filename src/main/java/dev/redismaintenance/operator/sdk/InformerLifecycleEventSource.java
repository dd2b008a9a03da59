package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.kubernetes.watch.InformerState;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.threads.WorkQueue;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.health.InformerHealthIndicator;
import io.javaoperatorsdk.operator.health.InformerWrappingEventSourceHealthIndicator;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceEventAware;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Starts and stops the {@link Informers} together with the operator, and updates the readiness gates of pods when the
 * informers report a change. It passes the events of the SDK's informer for NodeMaintenances on to the operator's
 * cache, so that no second informer is needed. It also triggers the reconciliation of a worker's maintenance when the
 * maintenance of one of its pods starts to wait, has finished, or is gone.
 */
public final class InformerLifecycleEventSource extends AbstractEventSource<Void, NodeMaintenance>
        implements ResourceEventAware<NodeMaintenance> {
    /**
     * The start waits this long for the informers to load their first lists. Until these lists are complete, each
     * reconciliation lists the objects from the API server itself.
     */
    private static final Duration FIRST_LISTS = Duration.ofSeconds(5);

    private static final int GATE_THREADS = 8;

    private final Informers informers;
    private final WorkQueue<ResourceID> gates;
    private volatile Runnable onStop = () -> {};
    private volatile Optional<InformerWrappingEventSourceHealthIndicator<?>> maintenances = Optional.empty();

    public InformerLifecycleEventSource(Informers informers, InServiceKeeper keeper) {
        super(Void.class, "informers");
        this.informers = informers;
        this.gates = new WorkQueue<>("in-service", GATE_THREADS, pod -> {
            keeper.keep(pod.getNamespace().orElseThrow(), pod.getName());
            return Optional.empty();
        });
    }

    /**
     * Connects this event source to the controller of the Java Operator SDK, so that it can report the health of the
     * SDK's own informers, and stop the reconciliations at shutdown. Returns this event source.
     */
    InformerLifecycleEventSource of(EventSourceContext<NodeMaintenance> context, Runnable stopPasses) {
        onStop = stopPasses;
        maintenances = Optional.of((InformerWrappingEventSourceHealthIndicator<?>) context.getPrimaryCache());
        return this;
    }

    /** Updates the readiness gate of every pod that has one, in case the operator has missed an event. */
    void checkAllGates() {
        informers.gatedPods().forEach((namespace, pods) -> pods.forEach(pod -> checkGate(namespace, pod)));
    }

    /**
     * Puts the resource into the cache. This is needed after the SDK has added the finalizer, because the SDK does not
     * report its own write as a change (version 5.3.2).
     */
    void remember(NodeMaintenance resource) {
        informers.maintenances().put(resource);
    }

    private void checkGate(String namespace, String pod) {
        gates.add(new ResourceID(pod, namespace));
    }

    @Override
    public void start() {
        super.start();
        try {
            informers.start(this::maintenanceInformers, this::checkGate, FIRST_LISTS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void stop() {
        onStop.run();
        informers.stop();
        gates.stop();
        super.stop();
    }

    private List<InformerState> maintenanceInformers() {
        return maintenances.stream()
                .flatMap(source -> source.informerHealthIndicators().values().stream())
                .map(informer -> new InformerState(
                        "nodemaintenances",
                        Optional.of(informer.getTargetNamespace())
                                .filter(name -> !name.equals(Constants.WATCH_ALL_NAMESPACES)),
                        false,
                        phase(informer)))
                .toList();
    }

    private static InformerState.Phase phase(InformerHealthIndicator informer) {
        if (!informer.isRunning()) {
            return InformerState.Phase.STOPPED;
        }
        return informer.hasSynced() && informer.isWatching()
                ? InformerState.Phase.WATCHING
                : InformerState.Phase.CONNECTING;
    }

    /** Has the SDK call the reconciler for the resource. */
    void trigger(ResourceID resource) {
        if (isRunning()) {
            getEventHandler().handleEvent(new Event(resource));
        }
    }

    @Override
    public void onResourceCreated(NodeMaintenance resource) {
        informers.maintenances().put(resource);
        changed(resource, true);
    }

    @Override
    public void onResourceUpdated(NodeMaintenance resource, NodeMaintenance before) {
        informers.maintenances().put(resource);
        MaintenanceStage stage = ProgressReader.of(resource);
        boolean progress = stage != ProgressReader.of(before)
                || !Objects.equals(
                        resource.getMetadata().getGeneration(),
                        before.getMetadata().getGeneration());
        changed(resource, progress);
        if (progress && (stage.settled() || stage == MaintenanceStage.COPYING)) {
            triggerOwner(resource);
        }
    }

    @Override
    public void onResourceDeleted(NodeMaintenance resource) {
        informers.maintenances().remove(resource);
        changed(resource, true);
        triggerOwner(resource);
    }

    private void triggerOwner(NodeMaintenance resource) {
        resource.getMetadata().getOwnerReferences().stream()
                .filter(owner -> owner.getKind().equals(resource.getKind()))
                .forEach(owner -> trigger(
                        new ResourceID(owner.getName(), resource.getMetadata().getNamespace())));
    }

    /**
     * Reports a changed NodeMaintenance to the informers, together with the Redis clusters that it affects. It
     * also updates the readiness gate of the maintenance's pod.
     *
     * @param progress whether the maintenance's stage or spec has changed. For a worker's maintenance, true affects all
     *     clusters of the namespace, and false affects none
     */
    private void changed(NodeMaintenance resource, boolean progress) {
        String namespace = resource.getMetadata().getNamespace();
        Optional<String> own = Optional.ofNullable(resource.getSpec()).map(NodeMaintenanceSpec::getPodName);
        informers.maintenanceChanged(namespace, own.or(() -> Optional.of("").filter(all -> progress)));
        own.filter(pod -> informers.isGated(namespace, pod)).ifPresent(pod -> checkGate(namespace, pod));
    }

    @Override
    public Set<Void> getSecondaryResources(NodeMaintenance primary) {
        return Set.of();
    }
}
