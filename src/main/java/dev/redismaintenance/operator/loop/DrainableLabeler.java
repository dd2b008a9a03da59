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
 * Sets and removes the {@code drainable} label, which says that a pod may stop, as {@link ReleasePlanner} decides. No
 * other class writes this label. A PodDisruptionBudget that selects only pods without the label lets drains evict only
 * the labelled pods.
 *
 * <p>Only the operator pod that holds the namespace's Lease may set the label. Otherwise one operator pod could let a
 * server stop while another gives it a shard. Removing the label is always safe, so any operator pod may do that.
 */
record DrainableLabeler(Kubernetes kubernetes) {

    /**
     * Sets the label if the plan releases the pod. Callers do this before they write the status, so that a program that
     * waits for {@code Ready} can evict the pod at once.
     */
    void grant(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        // Check again that the pod may stop, because the caller may have replaced the planned decision with a wait.
        boolean granted = plan.grants() && release(r, plan).grants(plan.situation(), plan.decision());
        if (!granted || r.lease().take(r.name()).isPresent()) {
            return;
        }
        if (PodReleaseDecider.needsSnapshot(plan.situation())) {
            Observation seen = plan.seen().orElseThrow();
            new PodSnapshotWriter(kubernetes, r.namespace().name())
                    .admit(
                            seen.asked().isSaved()
                                    ? seen.asked()
                                    : createRequest(r, seen.asked().pod()),
                            seen,
                            r.now());
        }
        kubernetes.sayDrainable(r.namespace().name(), plan.situation().pod().orElseThrow(), true);
    }

    /** Creates the NodeMaintenance for one pod of the worker, so that the pod's node is restored later. */
    private MaintenanceRequest createRequest(MaintenanceInPass worker, String pod) throws KubernetesException {
        kubernetes.createMaintenance(Children.make(worker.resource(), pod, false, worker.all()));
        List<NodeMaintenance> all = kubernetes.maintenances(worker.namespace().name());
        return Children.of(worker.resource(), all).stream()
                .filter(child -> child.getSpec().getPodName().equals(pod))
                .findFirst()
                .map(child -> MaintenanceRequest.of(child, all))
                .orElseThrow(() -> new KubernetesException(
                        "the NodeMaintenance of pod " + pod + " was deleted at once", false, null));
    }

    /**
     * Removes the {@code drainable} label if the latest state of the cluster shows that the pod must not stop after
     * all. Any operator pod may do this, even while another one is in charge of the namespace, because it is always
     * safe.
     */
    void withdrawUnlessGranted(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        Optional<PodFacts> released =
                plan.situation().pod().filter(pod -> pod.leave().released() && mayWithdraw(plan, pod));
        // The server may have joined a cluster since its pod was labelled drainable. Its role must be recorded in a
        // snapshot before it stops, so the label is removed until that snapshot exists.
        boolean unrecorded = !plan.asked().isSaved() && PodReleaseDecider.needsSnapshot(plan.situation());
        if (released.isPresent() && (unrecorded || !release(r, plan).holds(plan.situation(), plan.decision()))) {
            withdraw(r.namespace().name(), released.get());
        }
    }

    /**
     * Removes the label when the cluster could not be observed. A missing permission to read or patch pods is ignored
     * here, because the status reports it.
     */
    void withdrawUnobserved(MaintenanceInPass r) throws KubernetesException {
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

    /** Removes the label only if the operator has set it. A label that a person has set stays. */
    void withdraw(String namespace, PodFacts pod) throws KubernetesException {
        if (pod.leave().released()) {
            kubernetes.sayDrainable(namespace, pod, false);
        }
    }

    /**
     * Returns whether this maintenance is entitled to remove the pod's {@code drainable} label. It must not remove a
     * label that another maintenance needs. So a dry run, or a maintenance whose pod has left the worker, removes the
     * label only if it has put the pod in maintenance itself.
     */
    private static boolean mayWithdraw(PodPlan plan, PodFacts pod) {
        boolean own = Children.isMarkedBy(plan.name(), pod);
        return plan.situation().hasLeft()
                ? own && plan.situation().alsoHeldBy().isEmpty()
                : own || !plan.asked().dryRun();
    }

    private static PodReleaseDecider release(MaintenanceInPass r, PodPlan plan) {
        // Whether a pod may stop can depend on how long it has waited. A pod without its own NodeMaintenance uses the
        // waiting time of its worker's maintenance, whatever that maintenance is waiting for.
        var phases = r.memory().phases();
        return new PodReleaseDecider(
                plan.asked(),
                plan.asked().isSaved() ? phases.waitedFor(plan.decision().reason(), r.now()) : phases.waited(r.now()),
                r.now());
    }
}
