package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.pod.ClosedBudget;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads a PodDisruptionBudget as the API server applies it to an eviction ({@code eviction.go}). */
final class PodDisruptionBudgetParser {
    private PodDisruptionBudgetParser() {}

    /**
     * Returns the budget with the pods that it selects, or empty if it selects none of them. The operator adds the
     * label {@code drainable} to a pod before its eviction, so an ordinary budget is matched as if each pod had that
     * label. A {@link ClosedBudget} selects only pods without the label, so it is matched as if no pod had it.
     *
     * @param labels the labels of each pod, by the name of the pod
     */
    static Optional<DisruptionBudget> read(PodDisruptionBudget budget, Map<String, Map<String, String>> labels) {
        boolean closed = ClosedBudget.is(budget);
        Set<String> pods = labels.keySet().stream()
                .filter(pod ->
                        Selectors.matches(budget.getSpec().getSelector(), withReleaseLabel(labels.get(pod), !closed)))
                .collect(Collectors.toSet());
        ObjectMeta meta = budget.getMetadata();
        Optional<DisruptionBudget.Counts> counts = Optional.ofNullable(budget.getStatus())
                .filter(status -> failure(status).isPresent()
                        || Objects.equals(status.getObservedGeneration(), meta.getGeneration()))
                .map(PodDisruptionBudgetParser::counts);
        return Optional.of(new DisruptionBudget(
                        meta.getNamespace(),
                        meta.getName(),
                        pods,
                        closed,
                        counts,
                        "AlwaysAllow".equals(budget.getSpec().getUnhealthyPodEvictionPolicy()),
                        ManagingOperator.controller(budget)
                                .map(owner -> new Reach.Controller(owner.getKind(), owner.getName(), false))))
                .filter(found -> !pods.isEmpty());
    }

    private static Map<String, String> withReleaseLabel(Map<String, String> labels, boolean released) {
        Map<String, String> changed = new HashMap<>(labels);
        changed.compute(MarkText.DRAINABLE, (name, before) -> released ? "true" : null);
        return changed;
    }

    private static DisruptionBudget.Counts counts(PodDisruptionBudgetStatus status) {
        return new DisruptionBudget.Counts(
                Objects.requireNonNullElse(status.getExpectedPods(), 0),
                Objects.requireNonNullElse(status.getCurrentHealthy(), 0),
                Objects.requireNonNullElse(status.getDesiredHealthy(), 0),
                Objects.requireNonNullElse(status.getDisruptionsAllowed(), 0),
                failure(status));
    }

    /**
     * Returns the error that Kubernetes' disruption controller has reported for this budget, if any. The error is valid
     * even if {@code observedGeneration} is old, because the controller does not advance that field when it fails
     * ({@code failSafe} in {@code disruption.go}).
     */
    private static Optional<String> failure(PodDisruptionBudgetStatus status) {
        return status.getConditions().stream()
                .filter(condition -> "SyncFailed".equals(condition.getReason()))
                .map(condition -> Objects.requireNonNullElse(condition.getMessage(), ""))
                .findFirst();
    }
}
