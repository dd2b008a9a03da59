package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import java.util.List;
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
        boolean granted = plan.grants() && release(r, plan).grants(plan.situation(), plan.decision());
        if (!granted || r.lease().take(r.name()).isPresent()) {
            return;
        }
        if (PodRelease.needsSnapshot(plan.situation())) {
            Observation seen = plan.seen().orElseThrow();
            new RecordWriter(kubernetes, r.namespace().name())
                    .admit(
                            seen.asked().isSaved()
                                    ? seen.asked()
                                    : begin(r, seen.asked().pod()),
                            seen,
                            r.now());
        }
        kubernetes.sayDrainable(r.namespace().name(), plan.situation().pod().orElseThrow(), true);
    }

    /** Creates the NodeMaintenance that restores a pod of this worker. */
    private MaintenanceRequest begin(Reconciliation worker, String pod) throws KubernetesException {
        kubernetes.createMaintenance(Children.make(worker.resource(), pod, false, worker.all()));
        List<NodeMaintenance> all = kubernetes.maintenances(worker.namespace().name());
        return Children.of(worker.resource(), all).stream()
                .filter(child -> child.getSpec().getPodName().equals(pod))
                .findFirst()
                .map(child -> MaintenanceRequest.of(child, all))
                .orElseThrow(() -> new KubernetesException(
                        "the NodeMaintenance of pod " + pod + " was deleted at once", false, null));
    }

    /** Runs before anything else is done with an observation, also in a process that only stands by. */
    void withdrawUnlessGranted(Reconciliation r, PodPlan plan) throws KubernetesException {
        Optional<PodFacts> released =
                plan.situation().pod().filter(pod -> pod.leave().released() && answersFor(plan, pod));
        // a pod that has joined a cluster since its release is released again after its snapshot
        boolean unrecorded = !plan.asked().isSaved() && PodRelease.needsSnapshot(plan.situation());
        if (released.isPresent() && (unrecorded || !release(r, plan).holds(plan.situation(), plan.decision()))) {
            withdraw(r.namespace().name(), released.get());
        }
    }

    /** Runs if nothing could be observed. An operator that may not read or patch pods says so in the status. */
    void withdrawUnobserved(Reconciliation r) throws KubernetesException {
        try {
            Optional<PodFacts> pod =
                    kubernetes.pod(r.namespace().name(), r.request().pod());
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
    private static boolean answersFor(PodPlan plan, PodFacts pod) {
        boolean own = Children.isMarkedBy(plan.name(), pod);
        return plan.situation().hasLeft()
                ? own && plan.situation().alsoHeldBy().isEmpty()
                : own || !plan.asked().dryRun();
    }

    private static PodRelease release(Reconciliation r, PodPlan plan) {
        // a pod without a resource of its own waits as long as its worker, whose reason may be that of another pod
        var phases = r.memory().phases();
        return new PodRelease(
                plan.asked(),
                plan.asked().isSaved() ? phases.waitedFor(plan.decision().reason(), r.now()) : phases.waited(r.now()),
                r.now());
    }
}
