package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether a pod may be released, for manual and automatic maintenances alike. It works out how far the
 * maintenance is, and then asks {@link ReleasePlanner}. It is a pure function.
 *
 * @param waited for how long the maintenance has had its present reason
 */
record PodReleaseDecider(MaintenanceRequest asked, Duration waited, Instant now) {
    /**
     * How long a former primary keeps running in a rolling update, so that its clients get their MOVED replies. The
     * StatefulSet controller deletes a pod 0.1 seconds after the pod is released (measured), which is too soon for
     * them.
     */
    private static final Duration REDIRECT_TIME = Duration.ofSeconds(2);

    static PodReleaseDecider of(PodDecisionInput wish) {
        return new PodReleaseDecider(wish.asked(), wish.waited(), wish.now());
    }

    /** Returns whether the pod is to get the {@code drainable} label now. */
    boolean grants(Situation seen, Decision decision) {
        return seen.pod().filter(pod -> !pod.leave().drainable()).isPresent()
                && !asked.dryRun()
                && (seen.mark().isEmpty() || !(redirectsClients(seen) || awaitsFailoverOfSibling(seen)))
                && holds(seen, decision);
    }

    /**
     * Returns whether a snapshot has to be taken before the pod is released. A cluster node may restart without its
     * files, and the operator can then return the new node to its shard only with a snapshot.
     */
    static boolean needsSnapshot(Situation seen) {
        return seen.recorded().isEmpty()
                && seen.target()
                        .filter(node -> !node.isolated() && !node.voter())
                        .isPresent();
    }

    /** Returns whether the pod may stop at this moment, whether or not it has the label yet. */
    boolean holds(Situation seen, Decision decided) {
        // The shutdown of the whole worker may not be safe yet, for example because another of its pods is still a
        // primary. This pod alone may be able to stop anyway, so decide as if the other pods kept running.
        Decision decision = decided.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(seen, asked.toPlan(now).in(MaintenanceScope.MOVE))
                : decided;
        Optional<StopRequest.Kind> kind = requestedBy(seen).filter(any -> asked.wants() && !asked.dryRun());
        ReleaseRequest request = new ReleaseRequest(
                kind, progress(seen, decision), decision.reason().hold(), waited);
        return ReleasePlanner.decide(seen, request).granted();
    }

    private ReleaseRequest.Progress progress(Situation seen, Decision decision) {
        boolean returns = !asked.wants() && seen.mark().isPresent() && decision.changes();
        if (returns || seen.servesElsewhere()) {
            return ReleaseRequest.Progress.ENDING;
        }
        boolean atRest = decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease;
        if (atRest && seen.pod().filter(PodFacts::closed).isPresent()) {
            return ReleaseRequest.Progress.PREPARED;
        }
        boolean stalled = decision instanceof Decision.Refuse || asked.isStalledBy(decision.reason());
        return (asked.isSaved() ? stalled : isBehindStalledWorker(seen))
                ? ReleaseRequest.Progress.STALLED
                : ReleaseRequest.Progress.UNDER_WAY;
    }

    /**
     * Returns whether the maintenance of the pod's worker is stuck for a lasting reason. The answer is false while an
     * unrelated maintenance changes the same cluster, because its changes make the servers disagree on the topology,
     * which blocks the worker only for seconds.
     */
    private boolean isBehindStalledWorker(Situation seen) {
        return asked.root().stage().stalled()
                && seen.peers().stream()
                        .noneMatch(peer -> peer.begun() && !peer.settled() && !peer.is(Peer.Is.SIBLING));
    }

    /**
     * Returns whether another pod of the same worker still has to hand over its slots. The pods of a worker are
     * released together, because a pod that stops or starts makes the servers disagree, which delays a failover.
     */
    private static boolean awaitsFailoverOfSibling(Situation seen) {
        return seen.peers().stream()
                .filter(peer -> peer.is(Peer.Is.SIBLING) && peer.is(Peer.Is.ENTERING))
                .flatMap(peer -> peer.node().flatMap(seen.view()::member).stream())
                .anyMatch(Member::voter);
    }

    private boolean redirectsClients(Situation seen) {
        return requestedBy(seen).equals(Optional.of(StopRequest.Kind.Update))
                && waited.compareTo(REDIRECT_TIME) < 0
                && seen.recorded()
                        .filter(recorded -> !recorded.placement().own().slots().isEmpty())
                        .isPresent();
    }

    private static Optional<StopRequest.Kind> requestedBy(Situation seen) {
        return seen.pod().flatMap(pod -> pod.leave().request()).map(StopRequest::kind);
    }
}
