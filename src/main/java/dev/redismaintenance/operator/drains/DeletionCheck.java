package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.observe.WebhookShardObserver;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.DeletionCost;
import dev.redismaintenance.plan.pod.DeletionPlanner;
import dev.redismaintenance.plan.pod.ScaleDownLoss;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once whether a deletion, a resize or a scale-down of a pod may proceed. If a failover is needed first, it
 * creates the NodeMaintenance for that failover.
 *
 * <p>The check keeps no state in memory. Any operator pod can therefore continue with a request, and the limit on the
 * delay does not restart if the API server calls the webhook again after a conflict.
 */
public record DeletionCheck(
        ProtectedPods pods,
        Kubernetes kubernetes,
        WebhookShardObserver shards,
        StopRequestRecorder requests,
        Clock clock) {

    /**
     * The longest time that the webhook delays a pod's deletion for a failover. It leaves time for one last check
     * within the ten seconds that the README promises.
     */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(7);

    /**
     * The longest wait for the failover of a scale-down. The StatefulSet controller repeats a refused deletion, so this
     * failover can wait behind other failovers. The time has to be shorter than {@link DeletionRequest#LIFETIME}.
     */
    private static final Duration LONGEST_SCALE_DOWN = Duration.ofSeconds(45);

    private static final Logger LOG = LoggerFactory.getLogger(DeletionCheck.class);

    /** The result of one check. */
    public sealed interface Result {
        /** A failover is under way. */
        record Pending() implements Result {}

        /** The pod's node has handed its shard over to a replica. */
        record HandedOver() implements Result {}

        /** There is nothing to wait for. */
        record Decided(AdmissionResponse response) implements Result {}
    }

    /** Returns whether the request has to be checked at all. The method reads only caches, so it does not block. */
    public boolean concerns(Disruption request) {
        boolean optedIn = pods.find(request.namespace(), request.pod())
                .map(pod -> request.kind() == Disruption.Kind.CONTROLLER_DELETION
                        || pods.wouldHold(request.namespace(), pod))
                .orElse(false);
        return optedIn && !request.dryRun();
    }

    /** Checks the request once, and waits for no server beyond the deadline. */
    public Result look(Disruption request, Instant deadline) throws KubernetesException {
        List<MaintenanceRequest> all = MaintenanceRequest.of(kubernetes.maintenances(request.namespace()));
        boolean starts = pods.find(request.namespace(), request.pod())
                .flatMap(pod -> maintenanceOf(pod, all))
                .filter(m -> !m.hasBegun() && !hasFailed(m))
                .isPresent();
        if (starts) {
            return new Result.Pending();
        }
        Optional<PodFacts> pod =
                kubernetes.pod(request.namespace(), request.pod()).filter(found -> stopsServer(request, found));
        if (pod.isEmpty()) {
            return new Result.Decided(AdmissionResponse.allowed());
        }
        Optional<MaintenanceRequest> own = maintenanceOf(pod.get(), all);
        MaintenanceRequest asked =
                MaintenanceRequest.deletionOf(request.namespace(), pod.get(), kind(request), clock.instant());
        Optional<Situation> seen = shards.look(own.orElse(asked), all, pod.get(), deadline);
        return seen.isPresent() ? decide(request, seen.get(), own) : new Result.Pending();
    }

    private static boolean stopsServer(Disruption request, PodFacts pod) {
        boolean restarts = request.kind() != Disruption.Kind.RESIZE
                || pod.reach()
                        .container()
                        .name()
                        .map(request.restarted()::contains)
                        .orElse(true);
        // A crashed server normally needs no protection. A scale-down is the exception, because it can destroy the data
        // that the server has saved to disk.
        boolean hasData = !pod.containerIsDown()
                || (request.kind() == Disruption.Kind.CONTROLLER_DELETION && pod.running() && pod.mayHaveStoredData());
        return restarts
                && hasData
                && request.uid().map(pod.uid()::equals).orElse(true)
                && !pod.terminating()
                && !pod.leave().overridden();
    }

    private Optional<MaintenanceRequest> maintenanceOf(PodFacts pod, List<MaintenanceRequest> all) {
        return all.stream()
                .filter(m -> m.wants()
                        && m.deletion()
                                .filter(deletion -> deletion.phase(Optional.of(pod), clock.instant())
                                        == PendingDeletion.Phase.WAITING)
                                .isPresent())
                .max(MaintenanceRequest.OLDEST_FIRST);
    }

    private boolean hasFailed(MaintenanceRequest m) {
        boolean scaleDown = m.requestedBy().equals(Optional.of(StopRequest.Kind.ScaleDown));
        Instant end = m.deletion().orElseThrow().at().plus(scaleDown ? LONGEST_SCALE_DOWN : LONGEST_WAIT);
        return m.stage().stalled() || !clock.instant().isBefore(end);
    }

    private Result decide(Disruption request, Situation s, Optional<MaintenanceRequest> own)
            throws KubernetesException {
        DeletionPlanner planner = DeletionPlanner.of(s).orElseThrow();
        if (own.isEmpty() && (planner.replacement().isPresent() || planner.mayBePromoted())) {
            PodFacts pod = s.pod().orElseThrow();
            new AutomaticMaintenanceCreator(kubernetes, request.namespace())
                    .createForPod(
                            pod,
                            kind(request),
                            DeletionRequest.of(pod, clock.instant()).annotations());
            return new Result.Pending();
        }
        if (planner.isPrimary() && own.filter(m -> !hasFailed(m)).isPresent()) {
            return new Result.Pending();
        }
        Optional<ScaleDown> scaleDown = pods.scaleDown(request.namespace(), request.pod())
                .filter(any -> request.kind() == Disruption.Kind.CONTROLLER_DELETION);
        Optional<Member> released = planner.replicaInMaintenance()
                .filter(any -> scaleDown.filter(how -> !how.toZero()).isPresent());
        if (released.isPresent()) {
            return new Result.Decided(refusal(
                    request,
                    "its replica " + released.get().name()
                            + " is in another maintenance. Wait, or see kubectl get rnm -n "
                            + request.namespace()));
        }
        // Refuse a scale-down if the operator cannot log in to the server. The pod may have the last copy of a shard,
        // and the StatefulSet controller repeats a refused deletion.
        Optional<Trouble> unreadable = s.trouble()
                .filter(cause -> cause.reason() == Reason.AuthenticationFailed)
                .filter(cause -> s.target().filter(Member::reachable).isEmpty()
                        && scaleDown.filter(how -> !how.toZero()).isPresent());
        if (unreadable.isPresent()) {
            return new Result.Decided(refusal(
                    request,
                    "the operator cannot log in to its server: "
                            + unreadable.get().message()));
        }
        Optional<ScaleDownLoss> loss = scaleDown.flatMap(how -> ScaleDownLoss.of(s, how));
        if (loss.isPresent()) {
            return new Result.Decided(answer(request, s.pod().orElseThrow(), loss.get()));
        }
        Optional<String> warning = whyNoHandover(s, planner, own).map(why -> withoutHandover(request, why));
        return warning.isEmpty() && own.isPresent()
                ? new Result.HandedOver()
                : new Result.Decided(new AdmissionResponse.Allowed(warning));
    }

    private static Optional<String> whyNoHandover(
            Situation s, DeletionPlanner planner, Optional<MaintenanceRequest> own) {
        if (s.target().filter(Member::reachable).isEmpty()) {
            boolean noCluster = s.trouble()
                    .filter(cause -> cause.reason() == Reason.NotAClusterMember)
                    .isPresent();
            return Optional.of("the operator cannot read its server").filter(why -> !noCluster);
        }
        if (!planner.isPrimary()) {
            return Optional.of("it may be the last copy of its shard")
                    .filter(why -> DeletionCost.of(s) == DeletionCost.LAST_COPY);
        }
        return Optional.of(own.filter(m -> planner.replacement().isPresent())
                .map(m -> "the failover has not succeeded in time. See kubectl get events -n " + m.namespace())
                .orElse("it is a primary, and no replica that stays is in sync"));
    }

    /**
     * Refuses a scale-down that removes the last copy of a shard, or only warns if a volume keeps the keys. Both
     * answers are also published as events, or the user would not see them: the StatefulSet controller drops the
     * warnings of webhooks, and its own events are rate-limited ({@link HeldUpdateRetrier}).
     */
    private AdmissionResponse answer(Disruption request, PodFacts pod, ScaleDownLoss loss) {
        if (!loss.forGood()) {
            publish(request, pod, EventReason.StoppedWithoutHandover.event(loss.message(), pod.uid()));
            return AdmissionResponse.warning(loss.message());
        }
        String message = "The scale-down waits for pod " + pod.name() + " because " + loss.message();
        publish(request, pod, EventReason.ScaleDownHeld.event(message, HeldUpdateRetrier.occasion(clock.instant())));
        return refusal(request, loss.message());
    }

    private void publish(Disruption request, PodFacts pod, Kubernetes.Event event) {
        try {
            kubernetes.controllerEvent(request.namespace(), pod, event);
        } catch (KubernetesException e) {
            LOG.warn("{}: {} No event can say so: {}", request.namespace(), event.message(), e.getMessage());
        }
    }

    /**
     * Returns the answer for a request whose check has no result before the webhook has to reply. Only a scale-down is
     * refused, because only the StatefulSet controller repeats its request. A scale-down to zero and all other requests
     * pass with a warning.
     *
     * @param cause a clause that follows "because" in the message
     */
    public AdmissionResponse undecided(Disruption request, String cause) {
        boolean toZero = pods.scaleDown(request.namespace(), request.pod())
                .filter(ScaleDown::toZero)
                .isPresent();
        return request.kind().isOnlyDelayed() || toZero
                ? AdmissionResponse.warning(withoutHandover(request, cause))
                : refusal(request, cause);
    }

    /**
     * Refuses a scale-down, and records the attempt in an annotation of the pod. That write also makes the StatefulSet
     * controller retry the deletion, because it reacts to every change of its pods.
     */
    private AdmissionResponse refusal(Disruption request, String cause) {
        pods.find(request.namespace(), request.pod())
                .ifPresent(pod -> requests.record(request.namespace(), pod, StopRequest.Kind.ScaleDown));
        return AdmissionResponse.waits(request.pod(), cause, false);
    }

    private static String withoutHandover(Disruption request, String cause) {
        return "pod " + request.pod() + " stops without a handover, because " + cause;
    }

    private static StopRequest.Kind kind(Disruption request) {
        return switch (request.kind()) {
            case CONTROLLER_DELETION -> StopRequest.Kind.ScaleDown;
            case RESIZE -> StopRequest.Kind.Resize;
            default -> StopRequest.Kind.Deletion;
        };
    }
}
