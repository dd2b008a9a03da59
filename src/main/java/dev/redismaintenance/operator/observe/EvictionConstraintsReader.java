package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionConstraints;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.machine.DrainForecast;
import dev.redismaintenance.plan.replica.ShardCopies;
import java.util.List;
import java.util.Optional;

/**
 * Reads two facts that decide whether a shard's data is worth copying before a pod's eviction: whether the pod can
 * start on another worker, and whether a PodDisruptionBudget would refuse the eviction anyway. That costs several API
 * calls, so they are made only if a copy or a slot migration may be the next step.
 */
record EvictionConstraintsReader(Kubernetes kubernetes, MaintenanceRequest self) {

    /** @param forced whether the worker will shut down regardless of any PodDisruptionBudget */
    EvictionConstraints of(Situation s, boolean forced) throws KubernetesException {
        Optional<PodFacts> pod = s.pod()
                .filter(p -> p.kubernetesNode().isPresent()
                        && !p.terminating()
                        && !p.leave().drainable());
        Optional<Member> primary = s.node().flatMap(s.view()::primaryOf).filter(Member::voter);
        boolean evicted = !self.isUpdate() && self.deletion().isEmpty();
        boolean begun =
                !s.transfers().isEmpty() || primary.filter(p -> hasSpare(s, p)).isPresent();
        if (pod.isEmpty() || primary.isEmpty() || !evicted || begun || !self.wants() || s.hasLeft()) {
            return EvictionConstraints.NONE;
        }
        long copies = s.view()
                .shardOf(primary.get().id())
                .filter(m -> m.available()
                        && m.inSync()
                        && !m.machine().equals(pod.get().kubernetesNode()))
                .count();
        boolean bound = copies < 2
                && self.scope() == MaintenanceScope.PART
                && mayHaveSpare(s.view())
                && isBoundToWorker(pod.get());
        boolean copiesData = bound || (copies == 0 && s.target().equals(primary));
        return new EvictionConstraints(bound, copiesData && !forced ? budget(pod.get()) : Optional.empty());
    }

    private static boolean hasSpare(Situation s, Member primary) {
        return ShardCopies.hasBorrowed(s.view(), primary, s.loans())
                || s.loans().stream().anyMatch(loan -> loan.spare().equals(primary.id()));
    }

    private static boolean mayHaveSpare(ClusterView view) {
        return view.all().stream()
                .filter(m -> m.role() == Role.PRIMARY && m.reachable())
                .anyMatch(m -> !m.voter() || view.replicasOf(m.id()).size() > 1);
    }

    /**
     * Returns whether the pod cannot start on another worker. If the operator lacks the permission to check this, it
     * assumes that the pod cannot.
     */
    private boolean isBoundToWorker(PodFacts pod) throws KubernetesException {
        try {
            return !kubernetes.elsewhere(self.namespace(), pod.name()).expected();
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return true;
        }
    }

    private Optional<Decision> budget(PodFacts pod) throws KubernetesException {
        String worker = pod.kubernetesNode().orElseThrow();
        try {
            DisruptionBudgetReader budgets = new DisruptionBudgetReader(
                    kubernetes, self.namespace(), self.requestedBy().isPresent());
            Optional<DrainForecast> held =
                    self.isOfSinglePod() ? budgets.of(worker, pod) : budgets.of(worker, List.of(pod));
            return held.map(why -> why.hold("no data is moved yet, because " + why.message()));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return Optional.empty();
        }
    }
}
