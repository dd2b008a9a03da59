package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.pod.AtRiskLabel;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Lists what the operator has left behind in Kubernetes after all its maintenances should have ended. */
final class Leftovers {
    private static final String PREFIX = "redis-maintenance.dev/";

    private Leftovers() {}

    static List<String> in(KubernetesClient client) {
        List<HasMetadata> objects = new ArrayList<>();
        objects.addAll(client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems());
        objects.addAll(client.configMaps()
                .inNamespace(Kube.NAMESPACE)
                .withLabel(PREFIX + "snapshot")
                .list()
                .getItems());
        objects.addAll(client.pods().inNamespace(Kube.NAMESPACE).list().getItems());
        objects.addAll(client.nodes().list().getItems());
        return objects.stream().flatMap(Leftovers::of).toList();
    }

    /**
     * Describes what the operator has left on this object. For pods and Nodes, that means the
     * operator's marks, such as labels. Any other object should not exist at all.
     */
    static Stream<String> of(HasMetadata object) {
        String name = object.getKind() + " " + object.getMetadata().getName();
        if (object instanceof Node node && Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
            return Stream.of(name + " is cordoned");
        }
        if (object instanceof Pod || object instanceof Node) {
            return Stream.of(
                            object.getMetadata().getLabels(),
                            object.getMetadata().getAnnotations())
                    .filter(Objects::nonNull)
                    .flatMap(entries -> entries.keySet().stream())
                    // One label rightly outlasts a maintenance: the warning that the cluster would not survive the loss
                    // of a worker. It stays for as long as the pods are placed that way.
                    .filter(key -> key.startsWith(PREFIX) && !key.equals(AtRiskLabel.NAME))
                    .map(key -> name + " has " + key);
        }
        return Stream.of(name + " exists");
    }
}
