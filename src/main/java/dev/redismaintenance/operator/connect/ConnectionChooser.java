package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;

/** Tells how to connect to each pod of a cluster. Implementations are thread-safe. */
public interface ConnectionChooser {

    /** Returns the route that the pod's own spec and annotation give. */
    PodConnection of(PodFacts pod);

    /** Returns the further routes to try if the pod's server rejects the route from {@link #of}. */
    default List<PodConnection> alternatives(PodFacts pod) {
        return List.of();
    }
}
