package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.drains.DeletionFinding.Awaited;
import dev.redismaintenance.operator.observe.WebhookShardObserver;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.DeletionPlanner;
import dev.redismaintenance.plan.pod.DeletionRule;
import dev.redismaintenance.plan.pod.DeletionVerdict;
import dev.redismaintenance.plan.pod.RecreateRule;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once whether a deletion, a resize or a scale-down of a pod may proceed. It observes the pod's shard, asks
 * {@link DeletionRule}, and creates the NodeMaintenance that records the pod and fails over.
 *
 * <p>The check keeps no state in memory, so any operator pod can continue with a request that is repeated.
 */
public record DeletionCheck(
        ProtectedPods pods,
        Kubernetes kubernetes,
        WebhookShardObserver shards,
        StopRequestRecorder requests,
        Clock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(DeletionCheck.class);

    private static final DeletionFinding PASSES = new DeletionFinding(AdmissionResponse.allowed(), Awaited.NOTHING);

    /** Returns whether the request has to be checked at all. The method reads only caches, so it does not block. */
    boolean concerns(Disruption request) {
        return !request.dryRun()
                && pods.find(request.namespace(), request.pod())
                        .filter(pod -> scaleDown(request).isPresent() || pods.wouldHold(request.namespace(), pod))
                        .isPresent();
    }

    /** Returns whether the pod's maintenance has yet to take its snapshot. The method reads only caches. */
    boolean awaitsSnapshot(Disruption request) throws KubernetesException {
        Optional<PodFacts> pod = pods.find(request.namespace(), request.pod());
        return pod.isPresent() && maintenance(request, pod.get()).isStarting();
    }

    /** Checks the request once, and waits for no server beyond the deadline. */
    DeletionFinding look(Disruption request, Instant deadline) throws KubernetesException {
        Optional<PodFacts> pod =
                kubernetes.pod(request.namespace(), request.pod()).filter(found -> stopsServer(request, found));
        if (pod.isEmpty()) {
            return PASSES;
        }
        if (pod.get().mark().isPresent()) {
            // A pod in maintenance has its snapshot already, so no pass orders its deletion behind another one.
            kubernetes.refreshMaintenances(request.namespace());
        }
        DeletionMaintenance maintenance = maintenance(request, pod.get());
        Optional<Situation> seen = shards.look(maintenance.request(), maintenance.all(), pod.get(), deadline);
        if (seen.isEmpty()) {
            return new DeletionFinding(undecided(request, "it has just changed"), Awaited.SNAPSHOT);
        }
        if (recreates(request)) {
            return ofRecreate(request, RecreateRule.verdict(seen.get()));
        }
        DeletionVerdict verdict = verdict(request, DeletionRule.of(seen.get()).orElseThrow(), maintenance);
        try {
            return follow(request, verdict, seen.get(), maintenance);
        } catch (KubernetesException e) {
            if (!e.forbidden()) {
                throw e;
            }
            return withoutMaintenance(request, verdict, e);
        }
    }

    /** No node can take over in such an update, so it gets no maintenance. The controller's event shows a refusal. */
    private DeletionFinding ofRecreate(Disruption request, DeletionVerdict verdict) throws KubernetesException {
        Optional<DeletionVerdict.Refused> refusal = switch (verdict) {
            case DeletionVerdict.Refused refused -> Optional.of(refused);
            case DeletionVerdict.KeysStay kept
            when kept.claim().isPresent() ->
                kubernetes
                        .whyClaimLosesFiles(request.namespace(), kept.claim().get())
                        .map(RecreateRule::refusal);
            default -> Optional.empty();
        };
        return refusal.map(refused ->
                        new DeletionFinding(AdmissionResponse.refuses(request.pod(), refused.cause()), Awaited.NOTHING))
                .orElse(PASSES);
    }

    private boolean recreates(Disruption request) {
        return request.kind() == Disruption.Kind.CONTROLLER_DELETION
                && pods.isRecreated(request.namespace(), request.pod());
    }

    private boolean stopsServer(Disruption request, PodFacts pod) {
        boolean restarts = request.kind() != Disruption.Kind.RESIZE
                || pod.reach()
                        .container()
                        .name()
                        .map(request.restarted()::contains)
                        .orElse(true);
        // A server that has never started matters only to a scale-down, which can delete the claim with its data.
        boolean matters = pod.running() || (kind(request) == StopRequest.Kind.ScaleDown && pod.mayHaveStoredData());
        return restarts
                && matters
                && request.uid().map(pod.uid()::equals).orElse(true)
                && !pod.terminating()
                && !pod.leave().overridden();
    }

    private DeletionMaintenance maintenance(Disruption request, PodFacts pod) throws KubernetesException {
        DeletionRequest asked = DeletionRequest.of(kind(request), pod, request.preempts(), clock.instant());
        return DeletionMaintenance.find(kubernetes, request.namespace(), pod, asked);
    }

    /** Adds what only Kubernetes can tell: whether the failover has failed, and whether the pod's claim stays. */
    private DeletionVerdict verdict(Disruption request, DeletionRule rule, DeletionMaintenance maintenance)
            throws KubernetesException {
        DeletionVerdict verdict = rule.verdict();
        if (verdict instanceof DeletionVerdict.AfterFailover && maintenance.hasFailed()) {
            verdict = rule.withoutFailover(maintenance.failure());
        }
        if (verdict instanceof DeletionVerdict.KeysStay kept && kept.claim().isPresent()) {
            return kubernetes
                    .whyClaimLosesFiles(request.namespace(), kept.claim().get())
                    .map(why -> rule.withoutClaim(kept, why))
                    .orElse(kept);
        }
        return verdict;
    }

    private DeletionFinding follow(
            Disruption request, DeletionVerdict verdict, Situation s, DeletionMaintenance maintenance)
            throws KubernetesException {
        return switch (verdict) {
            case DeletionVerdict.Released() -> onceRecorded(request, s, maintenance, released(s, maintenance));
            case DeletionVerdict.Regardless(String cause) ->
                onceRecorded(
                        request, s, maintenance, new DeletionFinding(withoutHandover(request, cause), Awaited.NOTHING));
            case DeletionVerdict.KeysStay kept -> {
                keep(request, maintenance);
                yield s.begun() || maintenance.hasFailed()
                        ? new DeletionFinding(withoutHandover(request, kept.cause()), Awaited.CONFIRMATION)
                        : new DeletionFinding(waits(request, maintenance.progress()), Awaited.SNAPSHOT);
            }
            case DeletionVerdict.AfterFailover _ -> {
                keep(request, maintenance);
                yield new DeletionFinding(waits(request, maintenance.progress()), Awaited.FAILOVER);
            }
            case DeletionVerdict.Later(String cause) -> held(request, s, maintenance, cause, true);
            case DeletionVerdict.Refused(String cause) -> held(request, s, maintenance, cause, false);
        };
    }

    private static void keep(Disruption request, DeletionMaintenance maintenance) throws KubernetesException {
        if (!request.checkOnly()) {
            maintenance.keep();
        }
    }

    private static DeletionFinding released(Situation s, DeletionMaintenance maintenance) {
        boolean wasPrimary = maintenance.exists()
                && s.recorded()
                        .filter(recorded -> !recorded.placement().own().slots().isEmpty())
                        .isPresent();
        return wasPrimary ? new DeletionFinding(AdmissionResponse.allowed(), Awaited.REDIRECTS) : PASSES;
    }

    /**
     * Lets a pod go once a snapshot has recorded it, so that its successor joins its shard. A pod that is scaled away
     * has no successor. If no snapshot comes during the call, the pod goes without one.
     */
    private DeletionFinding onceRecorded(
            Disruption request, Situation s, DeletionMaintenance maintenance, DeletionFinding passes)
            throws KubernetesException {
        DeletionPlanner planner = DeletionPlanner.of(s).orElseThrow();
        if (!planner.isMember() || (kind(request) == StopRequest.Kind.ScaleDown && !planner.mayBePromoted())) {
            return passes;
        }
        keep(request, maintenance);
        if (maintenance.exists() && s.begun()) {
            return passes;
        }
        return new DeletionFinding(
                unrecorded(request, passes.response()), maintenance.hasFailed() ? Awaited.NOTHING : Awaited.SNAPSHOT);
    }

    private DeletionFinding held(
            Disruption request, Situation s, DeletionMaintenance maintenance, String cause, boolean endsByItself)
            throws KubernetesException {
        // Without accounts for each controller, the user's name does not show that the namespace controller is asking.
        if (isScaleToZero(request) || kubernetes.ends(request.namespace())) {
            return PASSES;
        }
        if (request.kind() == Disruption.Kind.CONTROLLER_DELETION) {
            publishHold(request, s.pod().orElseThrow(), cause);
            return new DeletionFinding(waits(request, cause), Awaited.NOTHING);
        }
        if (request.preempts()) {
            // The maintenance stores when the wait ends, and records the pod then.
            keep(request, maintenance);
            return new DeletionFinding(waits(request, cause), Awaited.COPY);
        }
        return endsByItself
                ? new DeletionFinding(waits(request, cause), Awaited.COPY)
                : new DeletionFinding(AdmissionResponse.refuses(request.pod(), cause), Awaited.CONFIRMATION);
    }

    /** Answers if the API server does not let the operator write the NodeMaintenance, for example because of a quota. */
    private DeletionFinding withoutMaintenance(Disruption request, DeletionVerdict verdict, KubernetesException refusal)
            throws KubernetesException {
        String cause = "the operator cannot prepare its stop: " + refusal.getMessage();
        if (refusal.namespaceEnds() || request.preempts() || isScaleToZero(request)) {
            return new DeletionFinding(withoutHandover(request, cause), Awaited.NOTHING);
        }
        return switch (verdict) {
            case DeletionVerdict.Released _, DeletionVerdict.Regardless _ ->
                new DeletionFinding(unrecorded(request, AdmissionResponse.allowed()), Awaited.NOTHING);
            case DeletionVerdict.KeysStay kept ->
                new DeletionFinding(withoutHandover(request, kept.cause()), Awaited.CONFIRMATION);
            default -> {
                wakeController(request);
                yield new DeletionFinding(AdmissionResponse.refuses(request.pod(), cause), Awaited.NOTHING);
            }
        };
    }

    /**
     * Publishes why a scale-down waits. The user would not see it otherwise, because the events of the StatefulSet
     * controller are rate-limited ({@link HeldUpdateRetrier}).
     */
    private void publishHold(Disruption request, PodFacts pod, String cause) {
        String message = "The scale-down waits for pod " + pod.name() + " because " + cause;
        try {
            kubernetes.controllerEvent(
                    request.namespace(),
                    pod,
                    EventReason.ScaleDownHeld.event(message, HeldUpdateRetrier.occasion(clock.instant())));
        } catch (KubernetesException e) {
            LOG.warn("{}: {} No event can say so: {}", request.namespace(), message, e.getMessage());
        }
    }

    /**
     * Returns the answer for a request that the operator could not check.
     *
     * @param cause a clause that follows "because" in the message
     */
    AdmissionResponse undecided(Disruption request, String cause) {
        return waits(request, cause + ". Try again");
    }

    /** The StatefulSet controller needs no {@code Retry-After}, because it repeats its request by itself. */
    private AdmissionResponse waits(Disruption request, String cause) {
        if (isScaleToZero(request)) {
            return AdmissionResponse.allowed();
        }
        return AdmissionResponse.waits(request.pod(), cause, request.kind() != Disruption.Kind.CONTROLLER_DELETION);
    }

    /**
     * Records a refused scale-down in an annotation of the pod. That write makes the StatefulSet controller retry the
     * deletion, because it reacts to every change of its pods.
     */
    void wakeController(Disruption request) {
        if (request.kind() == Disruption.Kind.CONTROLLER_DELETION && !recreates(request) && !request.checkOnly()) {
            pods.find(request.namespace(), request.pod())
                    .ifPresent(pod -> requests.record(request.namespace(), pod, StopRequest.Kind.ScaleDown));
        }
    }

    private static AdmissionResponse withoutHandover(Disruption request, String cause) {
        return AdmissionResponse.warning("pod " + request.pod() + " stops without a handover, because " + cause);
    }

    private static AdmissionResponse unrecorded(Disruption request, AdmissionResponse passes) {
        return passes.equals(AdmissionResponse.allowed())
                ? AdmissionResponse.warning("the operator could not record pod " + request.pod()
                        + ". If it restarts without its files, add it to the cluster again")
                : passes;
    }

    /** A pod that a scale-down removes gets no successor, whoever deletes it. */
    private Optional<ScaleDown> scaleDown(Disruption request) {
        return pods.scaleDown(request.namespace(), request.pod());
    }

    private boolean isScaleToZero(Disruption request) {
        return scaleDown(request).filter(ScaleDown::toZero).isPresent();
    }

    private StopRequest.Kind kind(Disruption request) {
        if (request.kind() == Disruption.Kind.RESIZE) {
            return StopRequest.Kind.Resize;
        }
        return (request.kind() == Disruption.Kind.CONTROLLER_DELETION && !recreates(request))
                        || scaleDown(request).isPresent()
                ? StopRequest.Kind.ScaleDown
                : StopRequest.Kind.Deletion;
    }
}
