package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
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
import dev.redismaintenance.plan.pod.DeletionCost;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import java.time.Duration;
import java.util.Optional;

/**
 * Labels a pod that may be evicted: its server serves nothing, and its shard has another copy. A PodDisruptionBudget that excludes this
 * label lets programs drain only such pods. A recreated pod does not have the label. A maintenance that cannot advance also
 * labels a pod that has nothing to hand over ({@link ReleasePlanner}).
 */
final class DrainableLabeler {
    /** The StatefulSet controller deletes a pod 0.1 seconds after its label (measured). Clients need it longer, to get their MOVED. */
    private static final Duration REDIRECT_TIME = Duration.ofSeconds(2);

    private DrainableLabeler() {}

    /** Runs before the status is written, so that a program that waits for Ready can evict the pod at once. */
    static void update(Kubernetes kubernetes, Reconciliation r, Situation seen, Decision decision)
            throws KubernetesException {
        Optional<Boolean> change = change(r, seen, decision);
        // another holder of the Lease may be giving the node its shard back, and sets the label itself
        if (change.isPresent() && r.lease().take(r.name()).isEmpty()) {
            // the pod may have been recreated under another name
            PodFacts pod = seen.pod().orElseThrow();
            if (seen.mark().isPresent()) {
                kubernetes.sayDrainable(r.namespace().name(), pod.name(), change.get());
            } else {
                kubernetes.sayUnneeded(r.namespace().name(), pod, change.get());
            }
        }
    }

    /** Returns the new state of the label, or empty if it stays. */
    static Optional<Boolean> change(Reconciliation r, Situation seen, Decision decision) {
        if (seen.mark().isEmpty() && isHolding(r, seen)) {
            return changeWithoutMark(seen, obstacle(r, decision));
        }
        return seen.mark()
                .filter(mark -> !mark.open() && !Intent.dryRun(r.resource()))
                .flatMap(mark -> mayGo(r, seen, decision).filter(may -> may != mark.drainable()))
                .filter(may -> !may || !(redirectsClients(r, seen) || awaitsFailoverOfSibling(seen)));
    }

    /** A person's label on a pod without a mark is left alone. */
    static Optional<Boolean> changeWithoutMark(Situation seen, ReleasePlanner.Obstacle obstacle) {
        return seen.pod()
                .flatMap(pod -> (pod.outlivedRelease() ? Optional.of(false) : ReleasePlanner.mayGo(seen, obstacle))
                        .filter(may ->
                                may ? !pod.leave().drainable() : pod.leave().unneeded()));
    }

    private static boolean isHolding(Reconciliation r, Situation seen) {
        return Automatic.requestedBy(r.resource()).isPresent()
                && Intent.wants(r.resource())
                && !Intent.dryRun(r.resource())
                && seen.alsoHeldBy().isEmpty();
    }

    private static ReleasePlanner.Obstacle obstacle(Reconciliation r, Decision decision) {
        boolean stalled = decision instanceof Decision.Refuse || Reported.stalledBy(r.resource(), decision.reason());
        return new ReleasePlanner.Obstacle(
                decision.reason(), stalled, r.memory().phases().waited(r.now()));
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
    private static boolean protectedAgain(Reconciliation r, Situation seen) {
        NodeMaintenance self = r.resource();
        boolean elsewhere = seen.pod()
                .filter(PodFacts::ready)
                .flatMap(PodFacts::kubernetesNode)
                .filter(worker -> !seen.began().orElse(worker).equals(worker))
                .isPresent();
        return elsewhere
                && seen.alsoHeldBy().isEmpty()
                && Automatic.requestedBy(self).isPresent()
                && Children.owner(self, r.all()).filter(Intent::wants).isPresent()
                && Children.scope(self) == Scope.PART;
    }

    /** Returns empty while that is unknown, for example while the nodes disagree. The label then stays as it is. */
    private static Optional<Boolean> mayGo(Reconciliation r, Situation seen, Decision decided) {
        if (protectedAgain(r, seen)) {
            return Optional.of(false);
        }
        // the machine may wait for another pod or for copies of this shard, so the pod is judged as if it left alone
        Decision decision = decided.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(
                        seen, Reported.request(r.resource(), r.now()).in(Scope.MOVE))
                : decided;
        if (decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease) {
            return Optional.of(true);
        }
        boolean serves = seen.target().filter(Member::voter).isPresent();
        Optional<Boolean> unneeded =
                isHolding(r, seen) ? ReleasePlanner.mayGo(seen, obstacle(r, decision)) : Optional.of(false);
        if (unneeded.orElse(true)) {
            return unneeded;
        }
        // the return of a pod that is down only waits, also when the rest of its shard fails meanwhile
        boolean lastVolume = !Intent.wants(r.resource()) && DeletionCost.of(seen) == DeletionCost.VOLUME;
        return serves || lastVolume || decision instanceof Decision.Refuse ? Optional.of(false) : Optional.empty();
    }
}
