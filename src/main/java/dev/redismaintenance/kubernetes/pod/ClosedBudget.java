package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import java.util.Set;

/**
 * Recognises a "closed" PodDisruptionBudget ({@code docs/closed-budget.md}). Such a budget allows no eviction at all,
 * but its selector excludes the pods that the operator has released.
 */
public final class ClosedBudget {
    private ClosedBudget() {}

    public static boolean is(PodDisruptionBudget budget) {
        PodDisruptionBudgetSpec spec = budget.getSpec();
        boolean closed = text(spec.getMinAvailable()).equals("100%")
                || Set.of("0", "0%").contains(text(spec.getMaxUnavailable()));
        return closed
                && spec.getSelector() != null
                && spec.getSelector().getMatchExpressions().stream().anyMatch(ClosedBudget::excludesReleasedPods);
    }

    private static boolean excludesReleasedPods(LabelSelectorRequirement rule) {
        return rule.getKey().equals(MarkText.DRAINABLE)
                && (rule.getOperator().equals("DoesNotExist")
                        || (rule.getOperator().equals("NotIn")
                                && rule.getValues().contains("true")));
    }

    private static String text(IntOrString amount) {
        return amount == null ? "" : String.valueOf(amount.getValue());
    }
}
