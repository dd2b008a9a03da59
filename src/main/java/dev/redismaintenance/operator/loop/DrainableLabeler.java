package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import java.util.Optional;

/**
 * Writes the label that lets a pod go, as {@link ReleasePlanner} decides. No other class does. A PodDisruptionBudget that excludes the
 * label lets programs drain only such pods. A release takes the Lease, because its holder may be giving the node a shard. A withdrawal is
 * always safe, and needs none.
 */
record DrainableLabeler(Kubernetes kubernetes) {

    /** Runs before the status is written, so that a program that waits for Ready can evict the pod at once. */
    void grant(Reconciliation r, PodPlan plan) throws KubernetesException {
        // the decision may have become a wait since it was planned
        if (plan.effect().filter(Effect::grants).isPresent() && release(r).grants(plan.situation(), plan.decision())) {
            grant(r, plan.situation().pod().orElseThrow());
        }
    }

    void grant(Reconciliation r, PodFacts pod) throws KubernetesException {
        if (r.lease().take(r.name()).isEmpty()) {
            kubernetes.sayDrainable(r.namespace().name(), pod, true);
        }
    }

    /** Runs before anything else is done with an observation, also in a process that only stands by. */
    void withdrawUnlessGranted(Reconciliation r, Situation seen, Decision decision) throws KubernetesException {
        Optional<PodFacts> released = seen.pod().filter(pod -> pod.leave().released() && answersFor(r, seen, pod));
        if (released.isPresent() && !release(r).holds(seen, decision)) {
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

    /** A dry run has closed no pod. A pod that has left may be released for another request. */
    private static boolean answersFor(Reconciliation r, Situation seen, PodFacts pod) {
        if (seen.hasLeft()) {
            return Children.isMarkedBy(r.name(), pod) && seen.alsoHeldBy().isEmpty();
        }
        return !Intent.dryRun(r.resource()) || Children.isMarkedBy(r.name(), pod);
    }

    private static PodRelease release(Reconciliation r) {
        return new PodRelease(r.resource(), r.all(), r.memory().phases().waited(r.now()), r.now());
    }
}
