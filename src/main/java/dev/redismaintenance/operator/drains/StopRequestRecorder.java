package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.UncachedWorkerCheck;
import dev.redismaintenance.operator.memory.ExpectedReleases;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in an annotation of a pod that someone has asked to stop the pod, so that every operator pod sees the
 * request. The write happens in the background.
 */
public final class StopRequestRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(StopRequestRecorder.class);

    /**
     * A recorded request is not rewritten before it is this old. Each write wakes the StatefulSet controller, which
     * asks again at once, so writing every request would cause a busy loop.
     */
    private static final Duration REFRESH = Duration.ofSeconds(4);

    /**
     * A recorded eviction is not rewritten before it is this old. A client repeats an eviction every second shortly
     * before the release, and each write makes the reconciliation read the pod again.
     */
    private static final Duration REFRESH_OF_EVICTION = ExpectedReleases.PATIENCE.plusSeconds(2);

    private final Kubernetes kubernetes;
    private final UncachedWorkerCheck workers;
    private final Executor writer;
    private final Clock clock;

    /**
     * The UIDs of the pods whose write is queued. Each pod is queued at most once, so the queue never exceeds the
     * number of protected pods.
     */
    private final Set<String> queued = ConcurrentHashMap.newKeySet();

    public StopRequestRecorder(Kubernetes kubernetes, UncachedWorkerCheck workers, Executor writer, Clock clock) {
        this.kubernetes = kubernetes;
        this.workers = workers;
        this.writer = writer;
        this.clock = clock;
    }

    /** Records the request, unless the pod already has a recent request. */
    void record(String namespace, PodFacts pod, StopRequest.Kind kind) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        if (pod.leave()
                .request()
                .filter(last -> Duration.between(last.at(), now).abs().compareTo(refresh(last.kind(), kind)) < 0)
                .isEmpty()) {
            renew(namespace, pod, kind);
        }
    }

    private static Duration refresh(StopRequest.Kind last, StopRequest.Kind next) {
        boolean evicts = next == StopRequest.Kind.Drain || next == StopRequest.Kind.Eviction;
        return evicts && last == next ? REFRESH_OF_EVICTION : REFRESH;
    }

    void renew(String namespace, PodFacts pod, StopRequest.Kind kind) {
        StopRequest request = new StopRequest(kind, clock.instant().truncatedTo(ChronoUnit.SECONDS));
        if (queued.add(pod.uid())) {
            writer.execute(() -> write(namespace, pod, request));
        }
    }

    /**
     * Reads the worker from the API server, to find out whether an eviction is part of a drain. kubectl evicts
     * milliseconds after its cordon, which the watch may not show yet (measured). Without this read, the pod would get
     * a maintenance of its own in addition to the maintenance of its worker.
     */
    private StopRequest withFreshWorker(PodFacts pod, StopRequest request) {
        if (request.kind() != StopRequest.Kind.Eviction || pod.kubernetesNode().isEmpty()) {
            return request;
        }
        try {
            return workers.isLeaving(pod.kubernetesNode().get())
                    ? new StopRequest(StopRequest.Kind.Drain, request.at())
                    : request;
        } catch (KubernetesException e) {
            LOG.warn(
                    "the eviction of pod {} does not count as a drain, because its worker cannot be read: {}",
                    pod.name(),
                    e.getMessage());
            return request;
        }
    }

    private void write(String namespace, PodFacts pod, StopRequest request) {
        try {
            kubernetes.recordStopRequest(namespace, pod, Optional.of(withFreshWorker(pod, request)));
        } catch (KubernetesException e) {
            LOG.warn(
                    "the request that pod {}/{} should leave is not recorded until it is repeated: {}",
                    namespace,
                    pod.name(),
                    e.getMessage());
        } finally {
            queued.remove(pod.uid());
        }
    }
}
