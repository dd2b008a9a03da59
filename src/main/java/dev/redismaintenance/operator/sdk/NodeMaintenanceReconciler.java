package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.ReconcileResult;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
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
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The door through which Kubernetes calls the loop. It decides nothing: every turn reads the resource afresh, and status and
 * events are written by the loop, which also says when to come again: always, until nothing of the resource is left to undo.
 */
@ControllerConfiguration(name = NodeMaintenanceReconciler.NAME, finalizerName = NodeMaintenanceReconciler.FINALIZER,
        fieldManager = Fabric8Kubernetes.FIELD_MANAGER, informer = @Informer(informerListLimit = 100),
        maxReconciliationInterval = @MaxReconciliationInterval(interval = Constants.NO_MAX_RECONCILIATION_INTERVAL))
@GradualRetry(maxAttempts = -1, initialInterval = 500, intervalMultiplier = 2, maxInterval = 30_000)
public final class NodeMaintenanceReconciler implements Reconciler<NodeMaintenance>, Cleaner<NodeMaintenance> {
    public static final String NAME = "nodemaintenance";
    /** Deletion waits until the node has left maintenance. */
    public static final String FINALIZER = "redis-maintenance.dev/restore";
    private static final Duration SWEEP = Duration.ofMinutes(10);
    private static final Duration AFTER_CONFLICT = Duration.ofMillis(500);
    private static final Logger LOG = LoggerFactory.getLogger(NodeMaintenanceReconciler.class);

    private final MaintenanceLoop loop;
    private final InformerSource informers;
    private final SharedTimer timer;

    public NodeMaintenanceReconciler(MaintenanceLoop loop, InformerSource informers, SharedTimer timer) {
        this.loop = loop;
        this.informers = informers;
        this.timer = timer;
    }

    /**
     * Idle resources are checked together, because a call of the SDK copies a resource as JSON and costs more than the check.
     *
     * <p>The sweep makes up for a lost call. It replaces the SDK's maximal interval, whose timer races with the deletion of a resource
     * ({@code TimerEventSource}, 5.3.2): it logs "Task already scheduled or cancelled", and cancels the timer of a new resource of the same
     * name for ever.
     */
    @Override
    public List<EventSource<?, NodeMaintenance>> prepareEventSources(EventSourceContext<NodeMaintenance> context) {
        timer.every(SWEEP, "the check of all readiness gates", informers::checkAllGates);
        loop.wakeThrough(informers::trigger);
        timer.every(Duration.ofSeconds(1), "the check of Ready", loop::checkReady);
        return List.of(new RecheckTrigger(timer, SWEEP, "sweep", context.getPrimaryCache()::keys), informers.of(context));
    }

    @Override
    public UpdateControl<NodeMaintenance> reconcile(NodeMaintenance resource, Context<NodeMaintenance> context) throws KubernetesException {
        return UpdateControl.<NodeMaintenance>noUpdate().rescheduleAfter(again(resource, turn(resource)));
    }

    @Override
    public DeleteControl cleanup(NodeMaintenance resource, Context<NodeMaintenance> context) throws KubernetesException {
        ReconcileResult turn = turn(resource);
        if (!turn.released()) {
            return DeleteControl.noFinalizerRemoval().rescheduleAfter(again(resource, turn));
        }
        try {
            release(resource, context.getClient());
        } catch (KubernetesException e) {
            return DeleteControl.noFinalizerRemoval().rescheduleAfter(afterConflict(e));
        }
        // without a time: what is gone needs no call, and what others still hold has nothing of ours any more
        return DeleteControl.noFinalizerRemoval();
    }

    /**
     * Not left to the SDK: it would note under the resource's name that the deletion was processed, and when one of the same
     * name has been created in that very moment, ignore the new one's timers for ever (5.3.2, {@code RecreatedIT}).
     */
    private static void release(NodeMaintenance resource, KubernetesClient client) throws KubernetesException {
        NodeMaintenance fresh = client.resource(resource).get();
        if (fresh == null || !fresh.getMetadata().getUid().equals(resource.getMetadata().getUid())) {
            return;
        }
        List<String> others = fresh.getMetadata().getFinalizers().stream().filter(f -> !f.equals(FINALIZER)).toList();
        // the version makes it fail, and be tried again, when somebody has changed the list since
        String patch = Serialization.asJson(Map.of("metadata", Map.of("resourceVersion", fresh.getMetadata().getResourceVersion(), "finalizers", others)));
        try {
            client.resource(fresh).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
        } catch (KubernetesClientException e) {
            // Every operator pod removes the finalizer, and the resource is gone after the first.
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw ApiCalls.failure("patch", "nodemaintenances", e);
            }
        }
    }

    /** A conflict is normal beside a second operator pod or a user. The SDK would log it as an uncaught error, with a stack trace. */
    private static Duration afterConflict(KubernetesException e) throws KubernetesException {
        if (!e.conflict()) {
            throw e;
        }
        LOG.info("another writer came first, so the operator observes again: {}", e.getMessage());
        return AFTER_CONFLICT;
    }

    private static Duration again(NodeMaintenance resource, ReconcileResult turn) {
        return Spread.next(turn.again(), resource.getMetadata().getUid(), Instant.now());
    }

    private ReconcileResult turn(NodeMaintenance resource) throws KubernetesException {
        try {
            return callLoop(resource);
        } catch (KubernetesException e) {
            return new ReconcileResult(afterConflict(e), false);
        }
    }

    private ReconcileResult callLoop(NodeMaintenance resource) throws KubernetesException {
        if (resource.getSpec().isReportCluster()) {
            return loop.report(resource);
        }
        loop.memory().of(resource.getMetadata().getNamespace()).find(resource.getMetadata().getName())
                .ifPresent(known -> known.idle().wakeIfChanged(resource));
        return loop.reconcile(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
    }
}
