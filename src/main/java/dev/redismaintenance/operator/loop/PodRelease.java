package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tells {@link ReleasePlanner} how far the maintenance of a pod is. It is a pure function.
 *
 * @param waited for how long the reason of the decision has lasted
 */
record PodRelease(NodeMaintenance resource, List<NodeMaintenance> all, Duration waited, Instant now) {
    /** The StatefulSet controller deletes a pod 0.1 seconds after its label (measured). Clients need it longer, to get their MOVED. */
    private static final Duration REDIRECT_TIME = Duration.ofSeconds(2);

    static PodRelease of(Wish wish) {
        return new PodRelease(wish.resource(), wish.all(), wish.waited(), wish.now());
    }

    /** Returns whether the pod is to get the label now. */
    boolean grants(Situation seen, Decision decision) {
        return seen.pod().filter(pod -> !pod.leave().drainable()).isPresent()
                && !Intent.dryRun(resource)
                && (seen.mark().isEmpty() || !(redirectsClients(seen) || awaitsFailoverOfSibling(seen)))
                && holds(seen, decision);
    }

    /** Returns whether a release is right at this moment. */
    boolean holds(Situation seen, Decision decided) {
        // the worker may wait for another pod or for copies of this shard, so the pod is judged as if it left alone
        Decision decision = decided.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(
                        seen, MaintenanceRequest.of(resource, all).toPlan(now).in(Scope.MOVE))
                : decided;
        Optional<LeaveRequest.Kind> kind = seen.pod()
                .flatMap(pod -> pod.leave().request())
                .map(LeaveRequest::kind)
                .filter(asked -> isHolding(seen));
        ReleaseRequest request = new ReleaseRequest(
                kind, progress(seen, decision), decision.reason().hold(), waited);
        return ReleasePlanner.decide(seen, request).granted();
    }

    private ReleaseRequest.Progress progress(Situation seen, Decision decision) {
        boolean returns = !Intent.wants(resource) && seen.mark().isPresent() && decision.changes();
        if (returns || seen.servesElsewhere() || isProtectedAgain(seen)) {
            return ReleaseRequest.Progress.ENDING;
        }
        boolean atRest = decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease;
        if (atRest && seen.pod().filter(PodFacts::closed).isPresent()) {
            return ReleaseRequest.Progress.PREPARED;
        }
        return decision instanceof Decision.Refuse || ProgressReader.stalledBy(resource, decision.reason())
                ? ReleaseRequest.Progress.STALLED
                : ReleaseRequest.Progress.UNDER_WAY;
    }

    private boolean isHolding(Situation seen) {
        return Automatic.requestedBy(resource).isPresent()
                && Intent.wants(resource)
                && !Intent.dryRun(resource)
                && seen.alsoHeldBy().isEmpty();
    }

    /** The pods of a worker are released together. A pod that stops or starts makes the servers disagree, which delays a failover. */
    private static boolean awaitsFailoverOfSibling(Situation seen) {
        return seen.peers().stream()
                .filter(peer -> peer.is(Peer.Is.SIBLING) && peer.is(Peer.Is.ENTERING))
                .flatMap(peer -> peer.node().flatMap(seen.view()::member).stream())
                .anyMatch(Member::voter);
    }

    private boolean redirectsClients(Situation seen) {
        return Automatic.ofSinglePod(resource)
                && waited.compareTo(REDIRECT_TIME) < 0
                && seen.recorded()
                        .filter(recorded -> !recorded.placement().own().slots().isEmpty())
                        .isPresent();
    }

    /** A drained pod that stays closed on another worker is protected there too. Its next eviction has to be asked for again. */
    private boolean isProtectedAgain(Situation seen) {
        NodeMaintenance self = resource;
        boolean elsewhere = seen.pod()
                .filter(pod -> pod.ready() && pod.mark().isPresent())
                .flatMap(PodFacts::kubernetesNode)
                .filter(worker -> !seen.began().orElse(worker).equals(worker))
                .isPresent();
        return elsewhere
                && seen.alsoHeldBy().isEmpty()
                && Automatic.requestedBy(self).isPresent()
                && Children.owner(self, all).filter(Intent::wants).isPresent()
                && Children.scope(self) == Scope.PART;
    }
}
