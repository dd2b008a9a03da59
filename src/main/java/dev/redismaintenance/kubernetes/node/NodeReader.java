package dev.redismaintenance.kubernetes.node;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PagedList;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads from Kubernetes Nodes in which zone they are, and whether they are cordoned. */
public final class NodeReader implements SharedNodes.Reader {
    static final String ZONE = "topology.kubernetes.io/zone";
    private static final String CORDONED = "spec.unschedulable";

    private final KubernetesClient client;

    public NodeReader(KubernetesClient client) {
        this.client = client;
    }

    @Override
    public Set<String> cordoned() throws KubernetesException {
        // a server that does not know the selector answers with all
        return Set.copyOf(PagedList.list("nodes", client.nodes().withField(CORDONED, "true"),
                node -> Optional.of(node).filter(NodeReader::cordoned).map(cordoned -> cordoned.getMetadata().getName())));
    }

    @Override
    public Map<String, Optional<String>> zones() throws KubernetesException {
        List<Map.Entry<String, Optional<String>>> zones = PagedList.list("nodes", client.nodes(),
                node -> Optional.of(Map.entry(node.getMetadata().getName(), zone(node))));
        return zones.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public static Map<String, Optional<String>> zones(List<Node> nodes) {
        return nodes.stream().collect(Collectors.toMap(node -> node.getMetadata().getName(), NodeReader::zone));
    }

    public static boolean cordoned(Node node) {
        return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    }

    static Optional<String> zone(Node node) {
        return Optional.ofNullable(node.getMetadata().getLabels()).map(labels -> labels.get(ZONE));
    }
}
