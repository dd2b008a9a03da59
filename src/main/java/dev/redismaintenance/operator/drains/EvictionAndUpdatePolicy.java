package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.plan.pod.DownServerFiles;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for the webhook whether an eviction or a rolling update may stop a pod. Cached data is enough to refuse, and
 * to allow the stop of a pod that the operator does not protect. Before a protected pod may stop, the pod is read from
 * the API server, and the Redis servers must confirm that the cluster can do without it. If that takes too long, the
 * request is refused.
 */
public record EvictionAndUpdatePolicy(
        ProtectedPods pods,
        Kubernetes kubernetes,
        OperatorMemory memory,
        StopRequestRecorder requests,
        Confirmation confirmation,
        AdmissionCheckRunner checks,
        Clock clock)
        implements DisruptionPolicy {

    private static final Logger LOG = LoggerFactory.getLogger(EvictionAndUpdatePolicy.class);

    /**
     * Two calls within this time count as the same eviction, which is recorded on the pod only once. The API server
     * calls both webhooks of the operator for each eviction.
     */
    private static final Duration SAME_EVICTION = Duration.ofSeconds(2);

    /** Asks the Redis servers whether a released pod may still stop. */
    @FunctionalInterface
    public interface Confirmation {
        /** Returns why the pod must keep running, as a clause that follows "because", or empty if the pod may stop. */
        Optional<String> objection(String namespace, PodFacts pod, StopRequest.Kind kind, Instant deadline)
                throws KubernetesException;
    }

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience) {
        Optional<PodFacts> cached = pods.find(disruption.namespace(), disruption.pod());
        if (cached.map(pod -> isRemoved(disruption, pod))
                .orElseGet(() -> !pods.expects(disruption.namespace(), disruption.pod()))) {
            return CompletableFuture.completedFuture(AdmissionResponse.allowed());
        }
        // Also look at the label in the request. Setting the drainable label wakes the StatefulSet controller, which
        // may ask before the cache shows the label.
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

    /**
     * Checks the request with fresh data. An error must end in a refusal, because the API server may let the pod stop
     * if the call of the webhook fails.
     */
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
            return waits(disruption, "the operator had an internal error. See its log");
        }
    }

    /**
     * Runs the last check for a pod that is labelled {@code drainable}: the Redis servers must confirm that it may
     * stop.
     *
     * <p>Its maintenance could end at the same moment, and make the pod a primary again just as it is evicted. So this
     * method first records the eviction on the pod, and then reads the label again. An ending maintenance first removes
     * the label, and then looks for that record. At least one of the two sees the write of the other, and holds back.
     */
    private AdmissionResponse confirmed(Disruption disruption, PodFacts pod, Instant deadline)
            throws KubernetesException {
        String namespace = disruption.namespace();
        StopRequest.Kind kind = kind(disruption, pod);
        boolean evicts = disruption.kind() == Disruption.Kind.EVICTION && !disruption.dryRun();
        // Renew the pod's annotation that says that a drain wants to evict it. A PodDisruptionBudget may still refuse
        // the eviction, and the maintenance could end if the annotation expired meanwhile.
        if (evicts && pod.leave().request().isPresent()) {
            requests.record(namespace, pod, kind);
        }
        Optional<String> objection = confirmation.objection(namespace, pod, kind, deadline);
        if (objection.isPresent()) {
            record(disruption, pod);
            return AdmissionResponse.waits(
                    pod.name(), "the last check has found that " + objection.get(), retries(disruption));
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
        if (!clock.instant().isBefore(deadline) && kind == StopRequest.Kind.Update && !disruption.dryRun()) {
            // The deadline has passed, so the StatefulSet controller has already got a refusal. Only a change of the
            // pod makes the controller ask again soon.
            requests.renew(namespace, pod, kind);
        }
        return response;
    }

    /**
     * Reads the pod from the API server. Returns empty if the pod is gone, or needs no protection from this request.
     */
    private Optional<PodFacts> read(Disruption disruption) throws KubernetesException {
        return kubernetes
                .pod(disruption.namespace(), disruption.pod())
                .filter(pod -> concerns(disruption, pod) && !isRemoved(disruption, pod));
    }

    private boolean isRemoved(Disruption disruption, PodFacts pod) {
        return disruption.kind() == Disruption.Kind.CONTROLLER_DELETION && !pods.isKept(disruption.namespace(), pod);
    }

    /**
     * Returns whether the pod needs protection from this request. A request that names the UID of an earlier pod needs
     * no check, because the API server refuses it anyway. An update may replace a server that is down, because the
     * update may be what repairs it. The exception is a server with data in an emptyDir, which the deletion would lose.
     */
    private static boolean concerns(Disruption disruption, PodFacts pod) {
        boolean meant = disruption.uid().map(pod.uid()::equals).orElse(true);
        if (!meant || pod.terminating() || !pod.running()) {
            return false;
        }
        return disruption.kind() != Disruption.Kind.CONTROLLER_DELETION
                || pod.reach().started().isPresent()
                || pod.reach().restartsWithData()
                || (pod.mayHaveStoredData() && DownServerFiles.mayEndWithPod(pod));
    }

    private StopRequest.Kind kind(Disruption disruption, PodFacts pod) {
        if (disruption.kind() == Disruption.Kind.CONTROLLER_DELETION) {
            return StopRequest.Kind.Update;
        }
        return pod.kubernetesNode().filter(pods::isLeaving).isPresent()
                ? StopRequest.Kind.Drain
                : StopRequest.Kind.Eviction;
    }

    private void record(Disruption disruption, PodFacts pod) {
        if (!disruption.dryRun() && !disruption.checkOnly()) {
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
                .orElseGet(() -> PodHoldMessage.starting(disruption.namespace()));
        return AdmissionResponse.waits(pod.name(), cause, retries(disruption));
    }

    /**
     * Answers a dry run of a request that the webhook would refuse for now. {@code kubectl drain --dry-run=server}
     * retries a refused eviction for ever. Such an eviction therefore only gets a warning, unless a real drain would be
     * stuck too.
     */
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

    /**
     * Returns whether the refusal asks the client to retry by itself, because the release is seconds away. Only
     * evictions get this hint. The StatefulSet controller needs none, because the {@code drainable} label wakes it.
     */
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
