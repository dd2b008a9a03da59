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

/** Reads what {@link BudgetForecast} needs. Whether a pod can start elsewhere costs several requests, and is asked only if it matters. */
public final class BudgetSurvey {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final BudgetForecast forecast;

    /** @param webhook the webhook holds each pod until it is released, so the closed budget is never asked */
    public BudgetSurvey(Kubernetes kubernetes, String namespace, boolean webhook) throws KubernetesException {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        List<DisruptionBudget> budgets = kubernetes.budgets(namespace).stream()
                .filter(budget -> !(webhook && budget.closed()))
                .toList();
        this.forecast = new BudgetForecast(budgets.isEmpty() ? List.of() : kubernetes.pods(namespace), budgets);
    }

    /** Returns how the budgets hold up the eviction of a pod that leaves its worker alone, if they do. */
    Optional<DrainForecast> of(String worker, PodFacts pod) {
        return forecast.of(worker, Set.of(pod.name()), Set.of());
    }

    /** Returns how the budgets of these pods hold the drain of the worker up, if they do. */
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
