package dev.redismaintenance.kubernetes.scheduling;

import dev.redismaintenance.kubernetes.Machines;
import dev.redismaintenance.kubernetes.node.NodeReader;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Strips a Kubernetes Node down to the fields that {@link Machine} and {@link SchedulingPredicates} need. That saves memory in
 * the cache, because a complete Node has 10 to 20 KB.
 */
public final class NodeReducer {
    private static final Set<String> ANNOTATIONS = Set.of(Machines.CORDONED_FOR, Machines.DECLINED);

    private NodeReducer() {}

    public static Node of(Node node) {
        ObjectMeta meta = node.getMetadata();
        Map<String, String> annotations =
                new HashMap<>(Optional.ofNullable(meta.getAnnotations()).orElse(Map.of()));
        annotations.keySet().retainAll(ANNOTATIONS);
        // Interning saves memory, because most labels are the same on all Nodes of a pool.
        Map<String, String> labels = Selectors.labels(node).entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        label -> label.getKey().intern(),
                        label -> label.getValue().intern()));
        List<Taint> taints = node.getSpec() == null ? List.of() : node.getSpec().getTaints();
        Node reduced = new NodeBuilder()
                .withNewMetadata()
                .withName(meta.getName())
                .withDeletionTimestamp(meta.getDeletionTimestamp())
                .endMetadata()
                .withNewSpec()
                .withUnschedulable(NodeReader.cordoned(node))
                .withTaints(taints)
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(Readiness.isNodeReady(node) ? "True" : "False")
                .endCondition()
                .endStatus()
                .build();
        reduced.getMetadata().setLabels(labels);
        reduced.getMetadata().setAnnotations(Map.copyOf(annotations));
        return reduced;
    }
}
