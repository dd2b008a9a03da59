package dev.redismaintenance.kubernetes.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognises from a worker's taints that an autoscaler or a cloud provider is about to remove it. Only taints that are
 * set when the pods must leave are used. Taints that merely mark a candidate for removal are ignored, because they are
 * often taken off again.
 */
public final class RemovalTaints {
    private static final String AUTOSCALER = "ToBeDeletedByClusterAutoscaler";

    /**
     * The keys of the taints; values and effects vary. {@code aws-node-termination-handler/rebalance-recommendation} is left out: by
     * default that handler then only cordons the Node, which may run for hours more.
     */
    static final Set<String> TAINTS = Set.of(
            AUTOSCALER,
            "karpenter.sh/disrupted",
            "karpenter.sh/disruption",
            "aws-node-termination-handler/spot-itn",
            "aws-node-termination-handler/scheduled-maintenance",
            "aws-node-termination-handler/asg-lifecycle-termination",
            "cloud.google.com/impending-node-termination",
            "remediator.kubernetes.azure.com/unschedulable");

    private RemovalTaints() {}

    public static Optional<String> of(Node node) {
        return of(node, Set.of());
    }

    /**
     * Returns why the Node will be removed, or empty.
     *
     * @param further the keys of removal taints that the administrator has configured in addition
     */
    public static Optional<String> of(Node node, Set<String> further) {
        if (node.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of("is being deleted");
        }
        return keys(node, further).findFirst().map(key -> "has the taint " + key);
    }

    /**
     * Returns whether the worker's removal might leave only minutes to evict its pods. Karpenter normally waits as long
     * as a drain takes, but not when a spot instance is interrupted. Its taint is the same in both cases, so the
     * operator assumes a deadline for every spot instance with that taint.
     */
    public static boolean hasDeadline(Node node, Set<String> further) {
        Map<String, String> labels =
                Objects.requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        boolean spot = "spot".equals(labels.get("karpenter.sh/capacity-type"));
        return keys(node, further).anyMatch(key -> spot || !key.startsWith("karpenter.sh/"));
    }

    /**
     * Returns whether the worker goes down at its deadline even if pods are still on it. That is false for
     * cluster-autoscaler, which cancels the removal instead.
     */
    public static boolean isForced(Node node, Set<String> further) {
        return hasDeadline(node, further) && !keys(node, further).allMatch(AUTOSCALER::equals);
    }

    private static Stream<String> keys(Node node, Set<String> further) {
        List<Taint> taints = node.getSpec() == null ? List.of() : node.getSpec().getTaints();
        return taints.stream().map(Taint::getKey).filter(key -> TAINTS.contains(key) || further.contains(key));
    }
}
