package dev.redismaintenance.kubernetes.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which programs announce that they will remove a Kubernetes Node, and how? Only what is set when its pods are to leave: marks of
 * candidates come and go, and so do those of machines that wait for their turn.
 */
public final class RemovalTaints {
    /**
     * Keys of taints; their values and effects vary. {@code aws-node-termination-handler/rebalance-recommendation} is none of them: by
     * default that program only cordons the machine then, which may run on for hours.
     */
    static final Set<String> TAINTS = Set.of(
            "ToBeDeletedByClusterAutoscaler",
            "karpenter.sh/disrupted",
            "karpenter.sh/disruption",
            "aws-node-termination-handler/spot-itn",
            "aws-node-termination-handler/scheduled-maintenance",
            "aws-node-termination-handler/asg-lifecycle-termination",
            "cloud.google.com/impending-node-termination",
            "remediator.kubernetes.azure.com/unschedulable");

    private RemovalTaints() {}

    /** In words; empty where nothing announces it. */
    public static Optional<String> of(Node node) {
        if (node.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of("is being deleted");
        }
        List<Taint> taints = node.getSpec() == null ? List.of() : node.getSpec().getTaints();
        return taints.stream()
                .map(Taint::getKey)
                .filter(TAINTS::contains)
                .findFirst()
                .map(key -> "has the taint " + key);
    }
}
