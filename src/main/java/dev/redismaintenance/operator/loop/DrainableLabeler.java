package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import java.time.Instant;
import java.util.Optional;

/**
 * Says on a pod that it may be evicted: its server serves nothing, and its shard has another copy. A PodDisruptionBudget that leaves out
 * pods with that label lets programs drain them, and no other. A pod that was made anew does not have it.
 */
final class DrainableLabeler {
    private final Kubernetes kubernetes;
    private final NamespaceLease lease;

    DrainableLabeler(Kubernetes kubernetes, NamespaceLease lease) {
        this.kubernetes = kubernetes;
        this.lease = lease;
    }

    /** To be called before the status says the same: whoever waits for Ready finds the pod free to go. */
    void keep(NodeMaintenance resource, Situation seen, Decision decision, Instant now) throws KubernetesException {
        Optional<Mark> mark = seen.mark().filter(m -> !m.open() && !Intent.dryRun(resource));
        Optional<Boolean> wanted = mark.flatMap(m -> mayGo(seen, alone(seen, decision, Reported.request(resource, now)))
                .filter(may -> may != m.drainable()));
        String namespace = resource.getMetadata().getNamespace();
        // whoever else holds the Lease may be giving the node its shard back; it says the same at its own next look
        if (wanted.isPresent()
                && lease.take(namespace, resource.getMetadata().getName()).isEmpty()) {
            // it may have another name by now than the one that was asked for
            kubernetes.sayDrainable(namespace, seen.pod().orElseThrow().name(), wanted.get());
        }
    }

    /**
     * What its machine waits for may be another pod's business, or the other copies of this very shard: so the pod is looked at as one that
     * goes by itself.
     */
    private static Decision alone(Situation seen, Decision decision, Request request) {
        return decision.reason() == Reason.WaitingForRelease
                ? EnterPlanner.decide(seen, request.in(Scope.MOVE))
                : decision;
    }

    /** Empty while that is not known, as when the nodes do not agree: then what was found last stands. */
    private static Optional<Boolean> mayGo(Situation seen, Decision decision) {
        if (decision.reason() == Reason.InMaintenance || decision.reason() == Reason.WaitingForRelease) {
            return Optional.of(true);
        }
        boolean serves = seen.target().filter(Member::voter).isPresent();
        return serves || decision instanceof Decision.Refuse ? Optional.of(false) : Optional.empty();
    }
}
