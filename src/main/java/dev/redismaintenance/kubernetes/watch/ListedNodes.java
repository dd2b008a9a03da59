package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.node.SharedNodes;
import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Kubernetes Nodes from their informer, and from the API server while they are not watched. */
public final class ListedNodes implements SharedNodes.Reader {
    private final NodeReader reader;
    private final Optional<Informers> informers;
    private final RecentReads reads;

    public ListedNodes(NodeReader reader, Optional<Informers> informers, RecentReads reads) {
        this.reader = reader;
        this.informers = informers;
        this.reads = reads;
    }

    /** Cordons are not taken from the informer: a Node that was cordoned just before a maintenance must be seen as cordoned. */
    @Override
    public Set<String> cordoned() throws KubernetesException {
        return reads.of(Informers.Kind.NODES, "cordoned", "", reader::cordoned);
    }

    @Override
    public Map<String, Optional<String>> zones() throws KubernetesException {
        Optional<List<Node>> watched = informers.flatMap(Informers::nodes);
        return watched.isPresent() ? NodeReader.zones(watched.get()) : reader.zones();
    }
}
