package dev.redismaintenance.kubernetes.scheduling;

import static dev.redismaintenance.kubernetes.scheduling.Selectors.labels;

import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Predicts whether a pod would fit on a worker that an autoscaler has yet to add. The operator has to predict this,
 * because an autoscaler adds a worker only after the pod is pending.
 */
final class AutoscaledWorkerCheck {
    /** The name of the imagined new worker. No real Node can have this name, because it is not a DNS name. */
    private static final String NAME = "new node";

    private static final String HOSTNAME = "kubernetes.io/hostname";
    private static final String KARPENTER_LABEL = "karpenter.sh/nodepool";
    private static final Set<String> AUTOSCALER_TAINTS = Set.of(
            "ToBeDeletedByClusterAutoscaler",
            "DeletionCandidateOfClusterAutoscaler",
            "karpenter.sh/disrupted",
            "karpenter.sh/disruption");

    private AutoscaledWorkerCheck() {}

    /**
     * Returns whether a label or a taint shows that Karpenter or cluster-autoscaler runs. cluster-autoscaler can be
     * detected only while it scales down, because it marks no Node at other times.
     */
    static boolean showAutoscaler(List<Node> nodes) {
        return nodes.stream()
                .anyMatch(node -> labels(node).containsKey(KARPENTER_LABEL)
                        || taints(node).anyMatch(AUTOSCALER_TAINTS::contains));
    }

    private static Stream<String> taints(Node node) {
        return Stream.ofNullable(node.getSpec())
                .flatMap(spec -> spec.getTaints().stream())
                .map(Taint::getKey);
    }

    /**
     * Returns whether the pod could run on a replacement of its present worker: an empty worker of the same pool and
     * zone.
     */
    static boolean replacementFits(Pod pod, List<Node> nodes, List<Pod> pods, Collection<PersistentVolume> volumes) {
        return nodes.stream()
                .filter(node -> PodReader.machine(pod)
                        .filter(node.getMetadata().getName()::equals)
                        .isPresent())
                .map(AutoscaledWorkerCheck::replacement)
                .anyMatch(added -> volumes.stream().allMatch(volume -> attaches(volume, added))
                        && new SchedulingPredicates(pod, with(added, nodes), pods, volumes)
                                .obstacle(added)
                                .isEmpty());
    }

    private static List<Node> with(Node added, List<Node> nodes) {
        return Stream.concat(nodes.stream(), Stream.of(added)).toList();
    }

    /**
     * Builds the Node that an autoscaler would add in place of the pod's present worker. It needs no taints: the pod
     * tolerates the taints that the worker had when the pod was scheduled, and a new worker would not have the later
     * ones.
     */
    private static Node replacement(Node present) {
        Map<String, String> labels = new HashMap<>(labels(present));
        labels.replaceAll((key, value) ->
                key.equals(HOSTNAME) || value.equals(present.getMetadata().getName()) ? NAME : value);
        return node(labels);
    }

    /**
     * Returns whether the volume could be attached to a worker that an autoscaler adds. Only zone and region labels are
     * matched. The simulated worker has copied its other labels from the present worker, so a local disk would wrongly
     * seem to be available on it.
     */
    private static boolean attaches(PersistentVolume volume, Node added) {
        Map<String, String> location = new HashMap<>(labels(added));
        location.keySet().removeIf(key -> !key.endsWith("zone") && !key.endsWith("region"));
        return volume.getSpec().getLocal() == null && SchedulingPredicates.reaches(volume, node(location));
    }

    private static Node node(Map<String, String> labels) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(NAME)
                .withLabels(labels)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build();
    }
}
