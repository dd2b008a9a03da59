package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.node.SharedNodes;
import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the cordons and zones of all workers. Zones come from the informer, or from the API server while the informer
 * does not work.
 */
public final class WorkerZoneReader implements SharedNodes.Reader {
    private final NodeReader reader;
    private final Optional<Informers> informers;
    private final ApiReadCache reads;

    public WorkerZoneReader(NodeReader reader, Optional<Informers> informers, ApiReadCache reads) {
        this.reader = reader;
        this.informers = informers;
        this.reads = reads;
    }

    /**
     * Reads the cordons from the API server, because the informer may not yet show a cordon that was set just before a
     * maintenance.
     */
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
