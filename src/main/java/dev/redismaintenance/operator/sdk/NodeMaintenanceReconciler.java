package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.threads.SharedTimer;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The door through which Kubernetes calls the operator. The SDK sets the finalizer, and each change of a resource puts its cluster or its
 * worker into the queue of {@link PassQueueRunner}.
 */
@ControllerConfiguration(name = NodeMaintenanceReconciler.NAME, finalizerName = NodeMaintenanceReconciler.FINALIZER,
        fieldManager = Fabric8Kubernetes.FIELD_MANAGER, informer = @Informer(informerListLimit = 100),
        maxReconciliationInterval = @MaxReconciliationInterval(interval = Constants.NO_MAX_RECONCILIATION_INTERVAL))
@GradualRetry(maxAttempts = -1, initialInterval = 500, intervalMultiplier = 2, maxInterval = 30_000)
public final class NodeMaintenanceReconciler implements Reconciler<NodeMaintenance>, Cleaner<NodeMaintenance> {
    public static final String NAME = "nodemaintenance";
    public static final String FINALIZER = Children.FINALIZER;
    private static final Duration SWEEP = Duration.ofMinutes(10);

    private final MaintenanceLoop loop;
    private final PassQueueRunner passes;
    private final InformerLifecycleEventSource informers;
    private final SharedTimer timer;

    public NodeMaintenanceReconciler(MaintenanceLoop loop, PassQueueRunner passes, InformerLifecycleEventSource informers,
            SharedTimer timer) {
        this.loop = loop;
        this.passes = passes;
        this.informers = informers;
        this.timer = timer;
    }

    /**
     * The sweep makes up for a lost call. It replaces the SDK's maximal interval, whose timer races with the deletion of a resource
     * ({@code TimerEventSource}, 5.3.2): it logs "Task already scheduled or cancelled", and cancels the timer of a new resource of the
     * same name for ever.
     */
    @Override
    public List<EventSource<?, NodeMaintenance>> prepareEventSources(EventSourceContext<NodeMaintenance> context) {
        timer.every(SWEEP, "the check of all readiness gates", informers::checkAllGates);
        timer.every(ReadyConditionMonitor.INTERVAL, "the check of Ready", passes::checkReady);
        timer.every(SWEEP, "sweep", () -> context.getPrimaryCache().keys().forEach(informers::trigger));
        return List.of(informers.of(context, passes::stop));
    }

    @Override
    public UpdateControl<NodeMaintenance> reconcile(NodeMaintenance resource, Context<NodeMaintenance> context) throws KubernetesException {
        if (resource.getSpec().isReportCluster()) {
            Duration again = Spread.next(loop.report(resource), resource.getMetadata().getUid(), Instant.now());
            return UpdateControl.<NodeMaintenance>noUpdate().rescheduleAfter(again);
        }
        informers.remember(resource);
        passes.add(resource);
        return UpdateControl.noUpdate();
    }

    @Override
    public DeleteControl cleanup(NodeMaintenance resource, Context<NodeMaintenance> context) throws KubernetesException {
        if (resource.getSpec().isReportCluster()) {
            passes.removeFinalizer(resource);
        } else {
            passes.add(resource);
        }
        return DeleteControl.noFinalizerRemoval();
    }
}
