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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers evictions and updates. The cache is enough to hold a pod that has opted in, and to pass any other. To let such a pod go takes
 * fresh evidence: the pod is read from the API server, and the servers confirm the operator's label. What takes too long is refused.
 */
public record PodProtection(
        ProtectedPods pods,
        Kubernetes kubernetes,
        OperatorMemory memory,
        LeaveRequestRecorder requests,
        Confirmation confirmation,
        AdmissionChecks checks,
        Clock clock)
        implements DisruptionPolicy {

    private static final Logger LOG = LoggerFactory.getLogger(PodProtection.class);

    /** The API server calls both webhooks at once, and one note serves both. */
    private static final Duration SAME_EVICTION = Duration.ofSeconds(2);

    /** Asks the servers whether a released pod may still go. */
    @FunctionalInterface
    public interface Confirmation {
        /** Returns why the pod has to stay, as a clause after "because". */
        Optional<String> objection(String namespace, PodFacts pod, LeaveRequest.Kind kind, Instant deadline)
                throws KubernetesException;
    }

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience) {
        Optional<PodFacts> cached = pods.find(disruption.namespace(), disruption.pod());
        if (cached.map(pod -> isRemoved(disruption, pod))
                .orElseGet(() -> !pods.expects(disruption.namespace(), disruption.pod()))) {
            return CompletableFuture.completedFuture(AdmissionResponse.allowed());
        }
        // the label wakes the StatefulSet controller, which may ask before the cache has it
        if (cached.filter(pod -> concerns(disruption, pod) && !pod.leave().drainable() && !disruption.drainable())
                .isPresent()) {
            return CompletableFuture.completedFuture(hold(disruption, cached.get()));
        }
        AdmissionResponse late = waits(
                disruption,
                "the operator could not check in time whether it may go. If that repeats, "
                        + "raise the webhook's timeoutSeconds, or check the API server and the operator's CPU");
        return checks.run(disruption, patience, deadline -> checked(disruption, deadline), late);
    }

    /** An error must end in a refusal, because the API server would let the pod go after a failed call. */
    private AdmissionResponse checked(Disruption disruption, Instant deadline) {
        try {
            Optional<PodFacts> fresh = read(disruption);
            if (fresh.filter(pod -> !pod.leave().overridden()).isEmpty()) {
                return AdmissionResponse.allowed();
            }
            return fresh.get().leave().released()
                    ? confirmed(disruption, fresh.get(), deadline)
                    : hold(disruption, fresh.get());
        } catch (KubernetesException e) {
            return waits(disruption, "the operator cannot check whether it may go: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("the webhook cannot check pod {}/{}, so it refuses", disruption.namespace(), disruption.pod(), e);
            return waits(disruption, "the operator met an error of its own. Its log has more");
        }
    }

    /**
     * The note precedes the last read of the label, and a maintenance withdraws the label before it reads the note. So either the eviction
     * is refused, or the pod takes nothing over while that may be under way.
     */
    private AdmissionResponse confirmed(Disruption disruption, PodFacts pod, Instant deadline)
            throws KubernetesException {
        String namespace = disruption.namespace();
        LeaveRequest.Kind kind = kind(disruption, pod);
        boolean evicts = disruption.kind() == Disruption.Kind.EVICTION && !disruption.dryRun();
        // the cluster's own budget may still refuse a released pod, and its request must not expire meanwhile
        if (evicts && pod.leave().request().isPresent()) {
            requests.record(namespace, pod, kind);
        }
        Optional<String> objection = confirmation.objection(namespace, pod, kind, deadline);
        if (objection.isPresent()) {
            record(disruption, pod);
            return AdmissionResponse.waits(
                    pod.name(), "its release is not confirmed: " + objection.get(), retries(disruption));
        }
        Instant now = clock.instant();
        if (evicts
                && now.isBefore(deadline)
                && pod.leave()
                        .admitted()
                        .filter(at -> Duration.between(at, now).abs().compareTo(SAME_EVICTION) < 0)
                        .isEmpty()) {
            kubernetes.recordAdmission(namespace, pod, Optional.of(now));
        }
        AdmissionResponse response = read(disruption)
                .filter(last -> !last.uid().equals(pod.uid()) || !last.leave().drainable())
                .map(last -> hold(disruption, last))
                .orElseGet(AdmissionResponse::allowed);
        if (!clock.instant().isBefore(deadline) && kind == LeaveRequest.Kind.Update && !disruption.dryRun()) {
            // the controller was refused, and only a change of the pod makes it ask again soon
            requests.renew(namespace, pod, kind);
        }
        return response;
    }

    /** Returns the pod from the API server, unless it has nothing to protect. */
    private Optional<PodFacts> read(Disruption disruption) throws KubernetesException {
        return kubernetes
                .pod(disruption.namespace(), disruption.pod())
                .filter(pod -> concerns(disruption, pod) && !isRemoved(disruption, pod));
    }

    private boolean isRemoved(Disruption disruption, PodFacts pod) {
        return disruption.kind() == Disruption.Kind.CONTROLLER_DELETION && !pods.isKept(disruption.namespace(), pod);
    }

    /** An update may be what repairs a server that is down. The API server refuses a request whose precondition names an earlier pod. */
    private static boolean concerns(Disruption disruption, PodFacts pod) {
        boolean meant = disruption.uid().map(pod.uid()::equals).orElse(true);
        if (!meant || pod.terminating() || !pod.running()) {
            return false;
        }
        return disruption.kind() != Disruption.Kind.CONTROLLER_DELETION
                || pod.reach().started().isPresent()
                || pod.reach().restartsWithData();
    }

    private LeaveRequest.Kind kind(Disruption disruption, PodFacts pod) {
        if (disruption.kind() == Disruption.Kind.CONTROLLER_DELETION) {
            return LeaveRequest.Kind.Update;
        }
        return pod.kubernetesNode().filter(pods::isLeaving).isPresent()
                ? LeaveRequest.Kind.Drain
                : LeaveRequest.Kind.Eviction;
    }

    private void record(Disruption disruption, PodFacts pod) {
        if (!disruption.dryRun()) {
            requests.record(disruption.namespace(), pod, kind(disruption, pod));
        }
    }

    private AdmissionResponse hold(Disruption disruption, PodFacts pod) {
        record(disruption, pod);
        if (disruption.dryRun()) {
            return forecast(disruption, pod);
        }
        DrainMemory known = memory.of(disruption.namespace()).drains();
        String cause = Optional.ofNullable(known.causes().get(pod.name()))
                .or(() -> known.obstacle().map(why -> "its maintenance cannot start: " + why))
                .orElseGet(() -> HoldCause.starting(disruption.namespace()));
        return AdmissionResponse.waits(pod.name(), cause, retries(disruption));
    }

    /** kubectl repeats a refused dry run for ever, so only a drain that would not end either is refused. */
    private AdmissionResponse forecast(Disruption disruption, PodFacts pod) {
        String waits = "pod " + pod.name() + " would have to wait for the operator. A dry run starts no maintenance";
        if (disruption.kind() != Disruption.Kind.EVICTION) {
            return new AdmissionResponse.Refused(waits, false);
        }
        return pods.whyNotDrainable(disruption.namespace(), pod)
                .<AdmissionResponse>map(
                        why -> new AdmissionResponse.Refused("pod " + pod.name() + " would be held: " + why, false))
                .orElseGet(() -> AdmissionResponse.warning(waits));
    }

    /** The StatefulSet controller needs no hint, because the label wakes it. */
    private boolean retries(Disruption disruption) {
        DrainMemory known = memory.of(disruption.namespace()).drains();
        return disruption.kind() == Disruption.Kind.EVICTION
                && !disruption.dryRun()
                && known.obstacle().isEmpty()
                && known.releases().isNear(disruption.pod(), clock.instant());
    }

    private static AdmissionResponse waits(Disruption disruption, String cause) {
        return AdmissionResponse.waits(disruption.pod(), cause, false);
    }
}
