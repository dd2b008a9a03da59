package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * Writes the label that lets a pod go, as {@link ReleasePlanner} decides. No other class does. A PodDisruptionBudget that excludes the
 * label lets programs drain only such pods. A release takes the Lease, because its holder may be giving the node a shard. A withdrawal is
 * always safe, and needs none.
 */
record DrainableLabeler(Kubernetes kubernetes) {

    /** The StatefulSet controller deletes a pod 0.1 seconds after its label (measured). Clients need it longer, to get their MOVED. */
    private static final Duration REDIRECT_TIME = Duration.ofSeconds(2);

    /** Runs before the status is written, so that a program that waits for Ready can evict the pod at once. */
    void grant(Reconciliation r, Situation seen, Decision decision) throws KubernetesException {
        if (grants(r, seen, decision)) {
            grant(r, seen.pod().orElseThrow());
        }
    }

    void grant(Reconciliation r, PodFacts pod) throws KubernetesException {
        if (r.lease().take(r.name()).isEmpty()) {
            kubernetes.sayDrainable(r.namespace().name(), pod, true);
        }
    }

    /** Runs before anything else is done with an observation, also in a process that only stands by. */
    void withdrawUnlessGranted(Reconciliation r, Situation seen, Decision decision) throws KubernetesException {
        Optional<PodFacts> released = seen.pod().filter(pod -> pod.leave().released() && answersFor(r, pod));
        if (released.isPresent()
                && !ReleasePlanner.decide(seen, request(r, seen, decision)).granted()) {
            withdraw(r.namespace().name(), released.get());
        }
    }

    /** Runs if nothing could be observed. An operator that may not read or patch pods says so in the status. */
    void withdrawUnobserved(Reconciliation r) throws KubernetesException {
        try {
            Optional<PodFacts> pod =
                    kubernetes.pod(r.namespace().name(), r.resource().getSpec().getPodName());
            if (pod.filter(found -> Children.isMarkedBy(r.name(), found)).isPresent()) {
                withdraw(r.namespace().name(), pod.get());
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
        }
    }

    /** A person's label stays. */
    void withdraw(String namespace, PodFacts pod) throws KubernetesException {
        if (pod.leave().released()) {
            kubernetes.sayDrainable(namespace, pod, false);
        }
    }

    /** Returns whether the pod is to get the label now. */
    static boolean grants(Reconciliation r, Situation seen, Decision decision) {
        return seen.pod().filter(pod -> !pod.leave().drainable()).isPresent()
                && !Intent.dryRun(r.resource())
                && (seen.mark().isEmpty() || !(redirectsClients(r, seen) || awaitsFailoverOfSibling(seen)))
                && ReleasePlanner.decide(seen, request(r, seen, decision)).granted();
    }

    private static boolean answersFor(Reconciliation r, PodFacts pod) {
        return !Intent.dryRun(r.resource()) || Children.isMarkedBy(r.name(), pod);
    }

    private static ReleaseRequest request(Reconciliation r, Situation seen, Decision decided) {
        // the worker may wait for another pod or for copies of this shard, so the pod is judged as if it left alone
        Decision decision = decided.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(
                        seen, Reported.request(r.resource(), r.now()).in(Scope.MOVE))
                : decided;
        Optional<LeaveRequest.Kind> kind = seen.pod()
                .flatMap(pod -> pod.leave().request())
                .map(LeaveRequest::kind)
                .filter(asked -> isHolding(r, seen));
        return new ReleaseRequest(
                kind,
                progress(r, seen, decision),
                decision.reason().hold(),
                r.memory().phases().waited(r.now()));
    }

    private static ReleaseRequest.Progress progress(Reconciliation r, Situation seen, Decision decision) {
        boolean returns = !Intent.wants(r.resource()) && seen.mark().isPresent() && decision.changes();
        if (returns || isProtectedAgain(r, seen)) {
            return ReleaseRequest.Progress.ENDING;
        }
        boolean atRest = decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease;
        if (atRest && seen.pod().filter(PodFacts::closed).isPresent()) {
            return ReleaseRequest.Progress.PREPARED;
        }
        return decision instanceof Decision.Refuse || Reported.stalledBy(r.resource(), decision.reason())
                ? ReleaseRequest.Progress.STALLED
                : ReleaseRequest.Progress.UNDER_WAY;
    }

    private static boolean isHolding(Reconciliation r, Situation seen) {
        return Automatic.requestedBy(r.resource()).isPresent()
                && Intent.wants(r.resource())
                && !Intent.dryRun(r.resource())
                && seen.alsoHeldBy().isEmpty();
    }

    /** The pods of a worker are released together. A pod that stops or starts makes the servers disagree, which delays a failover. */
    private static boolean awaitsFailoverOfSibling(Situation seen) {
        return seen.peers().stream()
                .filter(peer -> peer.is(Peer.Is.SIBLING) && peer.is(Peer.Is.ENTERING))
                .flatMap(peer -> peer.node().flatMap(seen.view()::member).stream())
                .anyMatch(Member::voter);
    }

    private static boolean redirectsClients(Reconciliation r, Situation seen) {
        return Automatic.ofSinglePod(r.resource())
                && r.memory().phases().waited(r.now()).compareTo(REDIRECT_TIME) < 0
                && seen.recorded()
                        .filter(recorded -> !recorded.placement().own().slots().isEmpty())
                        .isPresent();
    }

    /** A drained pod that is ready on another worker is a replica like any other. Its next eviction has to be asked for again. */
    private static boolean isProtectedAgain(Reconciliation r, Situation seen) {
        NodeMaintenance self = r.resource();
        boolean elsewhere = seen.pod()
                .filter(pod -> pod.ready() && pod.mark().isPresent())
                .flatMap(PodFacts::kubernetesNode)
                .filter(worker -> !seen.began().orElse(worker).equals(worker))
                .isPresent();
        return elsewhere
                && seen.alsoHeldBy().isEmpty()
                && Automatic.requestedBy(self).isPresent()
                && Children.owner(self, r.all()).filter(Intent::wants).isPresent()
                && Children.scope(self) == Scope.PART;
    }
}
