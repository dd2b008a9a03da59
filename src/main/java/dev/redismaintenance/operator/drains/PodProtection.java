package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a pod that has opted in until it has the label that releases it, and records the request on the pod, where every operator pod
 * sees it. It asks no server and plans nothing.
 */
public final class PodProtection implements DisruptionPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(PodProtection.class);
    /** Each write wakes the StatefulSet controller, which asks again at once. kubectl repeats an eviction after 5 seconds. */
    private static final Duration REFRESH = Duration.ofSeconds(4);

    private final ProtectedPods pods;
    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final Executor writer;
    private final Runnable onFirstRequest;
    private final Clock clock;
    /** The UIDs of the pods with a write that is queued. They bound the queue by the number of protected pods. */
    private final Set<String> queued = ConcurrentHashMap.newKeySet();

    /** @param onFirstRequest runs when a request is recorded on a pod that had none */
    public PodProtection(
            ProtectedPods pods,
            Kubernetes kubernetes,
            OperatorMemory memory,
            Executor writer,
            Runnable onFirstRequest,
            Clock clock) {
        this.pods = pods;
        this.kubernetes = kubernetes;
        this.memory = memory;
        this.writer = writer;
        this.onFirstRequest = onFirstRequest;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Optional<String>> refusal(Disruption disruption, Duration patience) {
        return CompletableFuture.completedFuture(refusal(disruption));
    }

    public Optional<String> refusal(Disruption disruption) {
        Optional<PodFacts> held =
                pods.find(disruption.namespace(), disruption.pod()).filter(pod -> concerns(disruption, pod));
        if (held.isEmpty()) {
            return Optional.empty();
        }
        PodFacts pod = held.get();
        boolean released = isReleased(disruption, pod) && !pod.outlivedRelease();
        // the cluster's own budget may still refuse a released pod, and its request must not expire meanwhile
        boolean evictedAgain = disruption.kind() == Disruption.Kind.EVICTION
                && pod.leave().request().isPresent();
        if (!disruption.dryRun() && (!released || evictedAgain)) {
            record(disruption.namespace(), pod, kind(disruption, pod));
        }
        return released ? Optional.empty() : Optional.of(message(disruption));
    }

    /**
     * The label wakes the StatefulSet controller, which may ask before the cache has that label. After a refusal it would wait for its
     * backoff, which doubles with each refusal (client-go's {@code DefaultControllerRateLimiter}).
     */
    private static boolean isReleased(Disruption disruption, PodFacts cached) {
        return disruption.kind() == Disruption.Kind.CONTROLLER_DELETION
                ? disruption.drainable()
                : cached.leave().drainable();
    }

    private boolean concerns(Disruption disruption, PodFacts pod) {
        // the API server refuses an eviction whose precondition names an earlier pod
        boolean meant = disruption.uid().map(pod.uid()::equals).orElse(true);
        if (!meant || pod.terminating() || !pod.running()) {
            return false;
        }
        return disruption.kind() == Disruption.Kind.EVICTION
                || (pod.reach().started().isPresent() && pods.isKept(disruption.namespace(), pod));
    }

    private LeaveRequest.Kind kind(Disruption disruption, PodFacts pod) {
        if (disruption.kind() == Disruption.Kind.CONTROLLER_DELETION) {
            return LeaveRequest.Kind.Update;
        }
        return pod.kubernetesNode().filter(pods::isLeaving).isPresent()
                ? LeaveRequest.Kind.Drain
                : LeaveRequest.Kind.Eviction;
    }

    private void record(String namespace, PodFacts pod, LeaveRequest.Kind kind) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        boolean recorded = pod.leave()
                .request()
                .filter(last -> Duration.between(last.at(), now).abs().compareTo(REFRESH) < 0)
                .isPresent();
        if (!recorded && queued.add(pod.uid())) {
            writer.execute(() -> write(namespace, pod, new LeaveRequest(kind, now)));
        }
    }

    private void write(String namespace, PodFacts pod, LeaveRequest request) {
        try {
            kubernetes.recordLeaveRequest(namespace, pod, Optional.of(request));
            if (pod.leave().request().isEmpty()) {
                onFirstRequest.run();
            }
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

    private String message(Disruption disruption) {
        String pod = disruption.pod();
        if (disruption.dryRun()) {
            return "pod " + pod + " would have to wait for the operator. A dry run starts no maintenance";
        }
        DrainMemory known = memory.of(disruption.namespace()).drains();
        String cause = Optional.ofNullable(known.causes().get(pod))
                .or(() -> known.obstacle().map(why -> "its maintenance cannot start: " + why))
                .orElseGet(() -> HoldCause.starting(disruption.namespace()));
        return "pod " + pod + " waits because " + cause;
    }
}
