package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.plan.machine.BudgetForecast;
import dev.redismaintenance.plan.machine.DrainForecast;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the PodDisruptionBudgets and pods that {@link BudgetForecast} needs. Finding out whether a pod can start on
 * another worker costs several API calls, so it is done only for the pods that affect the forecast.
 */
public final class DisruptionBudgetReader {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final BudgetForecast forecast;

    /**
     * @param webhook whether the webhook is in use. If so, the forecast ignores the "closed" PodDisruptionBudget, which
     *     holds each pod until the operator allows it to stop. That budget never refuses an eviction that the webhook
     *     has admitted
     */
    public DisruptionBudgetReader(Kubernetes kubernetes, String namespace, boolean webhook) throws KubernetesException {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        List<DisruptionBudget> budgets = kubernetes.budgets(namespace).stream()
                .filter(budget -> !(webhook && budget.closed()))
                .toList();
        this.forecast = new BudgetForecast(budgets.isEmpty() ? List.of() : kubernetes.pods(namespace), budgets);
    }

    /** Returns how the budgets would delay or block the eviction of this single pod, or empty if they would not. */
    Optional<DrainForecast> of(String worker, PodFacts pod) {
        return forecast.of(worker, Set.of(pod.name()), Set.of());
    }

    /** Returns how the budgets of these pods would delay or block a drain of the worker, or empty if they would not. */
    public Optional<DrainForecast> of(String worker, Collection<PodFacts> pods) throws KubernetesException {
        Set<String> stuck = new HashSet<>();
        for (PodFacts pod : forecast.toReschedule(worker)) {
            if (!kubernetes.elsewhere(namespace, pod.name()).expected()) {
                stuck.add(pod.name());
            }
        }
        return forecast.of(worker, pods.stream().map(PodFacts::name).collect(Collectors.toSet()), stuck);
    }
}
