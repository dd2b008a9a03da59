package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import java.util.Optional;

/**
 * Labels a pod that may be evicted: its server serves nothing, and its shard has another copy. A PodDisruptionBudget that excludes this
 * label lets programs drain only such pods. A recreated pod does not have the label.
 */
final class DrainableLabeler {
    private DrainableLabeler() {}

    /** Runs before the status is written, so that a program that waits for Ready can evict the pod at once. */
    static void update(Kubernetes kubernetes, Reconciliation r, Situation seen, Decision decision)
            throws KubernetesException {
        Optional<Boolean> change = seen.mark()
                .filter(mark -> !mark.open() && !Intent.dryRun(r.resource()))
                .flatMap(mark -> mayGo(r, seen, decision).filter(may -> may != mark.drainable()));
        // another holder of the Lease may be giving the node its shard back, and sets the label itself
        if (change.isPresent() && r.lease().take(r.name()).isEmpty()) {
            // the pod may have been recreated under another name
            kubernetes.sayDrainable(
                    r.namespace().name(), seen.pod().orElseThrow().name(), change.get());
        }
    }

    /** Returns empty while that is unknown, for example while the nodes disagree. The label then stays as it is. */
    private static Optional<Boolean> mayGo(Reconciliation r, Situation seen, Decision decided) {
        // the machine may wait for another pod or for copies of this shard, so the pod is judged as if it left alone
        Decision decision = decided.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(
                        seen, Reported.request(r.resource(), r.now()).in(Scope.MOVE))
                : decided;
        if (decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease) {
            return Optional.of(true);
        }
        boolean serves = seen.target().filter(Member::voter).isPresent();
        return serves || decision instanceof Decision.Refuse ? Optional.of(false) : Optional.empty();
    }
}
