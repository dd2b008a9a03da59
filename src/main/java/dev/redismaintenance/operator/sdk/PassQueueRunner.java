package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.loop.LogContext;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.PassResult;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.threads.WorkQueue;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reconciliations from a work queue. One run, called a pass, reads a Redis cluster and takes the next steps of its
 * maintenances. This class also removes the finalizer of each deleted NodeMaintenance that has ended.
 */
public final class PassQueueRunner {
    private static final Logger LOG = LoggerFactory.getLogger(PassQueueRunner.class);

    private final MaintenanceLoop loop;
    private final KubernetesClient client;
    private final OperatorMetrics metrics;
    private final MissingPermissions missing;
    private final WorkQueue<WorkItem> queue;

    public PassQueueRunner(
            MaintenanceLoop loop,
            KubernetesClient client,
            OperatorMetrics metrics,
            MissingPermissions missing,
            int threads) {
        this.queue = new WorkQueue<>("pass", threads, this::run);
        this.loop = loop;
        this.client = client;
        this.metrics = metrics;
        this.missing = missing;
    }

    void add(NodeMaintenance resource) {
        queue.add(loop.itemOf(resource));
    }

    /**
     * Queues a reconciliation that checks whether these pods' primaries and replicas need spreading over the workers.
     */
    public void addRepair(String namespace, List<PodFacts> pods) {
        queue.add(loop.itemOf(namespace, pods));
    }

    void checkReady() {
        loop.checkReady(queue::add);
    }

    void stop() {
        loop.beginShutdown();
        queue.stop();
    }

    /** Reconciles one item of the work queue, and returns the time until it is due again. */
    public Optional<Duration> run(WorkItem item) throws KubernetesException {
        Outcome outcome = Outcome.Failed;
        try {
            PassResult result = loop.pass(item, resource -> resource.hasFinalizer(Children.FINALIZER));
            result.next().forEach(queue::add);
            result.removeFinalizers(this::removeFinalizer);
            result.failures().forEach(failure -> report(failure.resource(), failure.cause()));
            result.repairErrors()
                    .forEach(error -> LOG.error(
                            "the repair of a placement in {} has failed, and is tried again", item.namespace(), error));
            if (result.repairErrors().isEmpty()
                    && result.failures().stream()
                            .map(PassResult.Failure::cause)
                            .allMatch(PassQueueRunner::isConflict)) {
                outcome = Outcome.Succeeded;
            }
            return result.again().map(delay -> Spread.next(delay, item.toString(), Instant.now()));
        } catch (KubernetesException e) {
            loop.memory().of(item.namespace()).referencesTo(item).forEach(resource -> missing.failed(resource, e));
            throw e;
        } finally {
            metrics.reconciled(outcome);
        }
    }

    /**
     * Removes the operator's finalizer without the help of the SDK. The SDK would remember under the resource's name
     * that the deletion was processed, and would ignore the timers of a new resource with that name for ever (version
     * 5.3.2, {@code RecreatedIT}).
     */
    public void removeFinalizer(NodeMaintenance resource) throws KubernetesException {
        try {
            NodeMaintenance fresh = client.resource(resource).get();
            if (fresh == null
                    || !fresh.getMetadata()
                            .getUid()
                            .equals(resource.getMetadata().getUid())) {
                return;
            }
            List<String> others = fresh.getMetadata().getFinalizers().stream()
                    .filter(f -> !f.equals(Children.FINALIZER))
                    .toList();
            // The resourceVersion makes the patch fail if somebody has changed the finalizers since the read. A later
            // pass then tries again.
            String patch = Serialization.asJson(Map.of(
                    "metadata",
                    Map.of("resourceVersion", fresh.getMetadata().getResourceVersion(), "finalizers", others)));
            client.resource(fresh).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
        } catch (KubernetesClientException e) {
            // A missing resource is no error. Every operator pod removes the finalizer, and the resource is gone after
            // the first removal.
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw ApiCalls.failure("patch", "nodemaintenances", e);
            }
        }
    }

    private void report(NodeMaintenance resource, Exception cause) {
        LogContext.begin(
                resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        try {
            if (isConflict(cause)) {
                LOG.info("another writer came first, so the operator observes again: {}", cause.getMessage());
            } else if (cause instanceof KubernetesException) {
                LOG.warn("the operator tries again: {}", cause.getMessage());
            } else {
                LOG.error("the operator has met an error of its own, and tries again", cause);
            }
            missing.failed(resource, cause);
        } finally {
            LogContext.end();
        }
    }

    /** A conflict is no error, because a second operator pod or a user may write the same resource. */
    private static boolean isConflict(Exception cause) {
        return cause instanceof KubernetesException e && e.conflict();
    }
}
