package dev.redismaintenance.operator.idle;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Sets and removes the {@code placement-at-risk} label. The label marks the pods on a worker whose failure the cluster
 * would not survive. Nothing else is stored about this warning.
 */
public record PlacementRiskLabeler(Kubernetes kubernetes, String namespace) {
    /**
     * Limits the number of risks whose pods are labelled. A risk is one reason why the cluster would not survive the
     * failure of a worker. A few labels are enough to name the workers, and to keep the warning while pods are
     * recreated one by one.
     */
    private static final int MOST_RISKS = 10;

    /**
     * Updates the labels of a cluster that already has some, so that they match its present risks. Nothing changes
     * while the nodes disagree, or while a primary with slots is unreachable or its worker is unknown.
     */
    public void refresh(ClusterView view) throws KubernetesException {
        boolean certain = view.agreed()
                && view.voters().findAny().isPresent()
                && view.voters().allMatch(m -> m.reachable() && m.machine().isPresent());
        if (certain && !labelledIn(view).isEmpty()) {
            label(view, WorkerLoss.of(view));
        }
    }

    /**
     * Sets the {@code placement-at-risk} label on the pods that the risks name, and removes it from the cluster's other
     * pods.
     */
    public void label(ClusterView view, List<WorkerLoss.Risk> risks) throws KubernetesException {
        Set<String> labelled = labelledIn(view);
        Set<String> wanted = risks.stream()
                .limit(MOST_RISKS)
                .flatMap(r -> r.pods().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        // new labels come first, so that an interruption does not lose the warning
        for (String pod : wanted) {
            if (!labelled.contains(pod)) {
                kubernetes.sayAtRisk(namespace, pod, true);
            }
        }
        for (String pod : labelled) {
            if (!wanted.contains(pod)) {
                kubernetes.sayAtRisk(namespace, pod, false);
            }
        }
    }

    private Set<String> labelledIn(ClusterView view) {
        Set<String> all = kubernetes.podsAtRisk().getOrDefault(namespace, Set.of());
        return view.all().stream()
                .map(Member::name)
                .filter(all::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
