package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;

/** Says how each pod of a cluster is reached. Any thread may use it. */
public interface Routes {

    /** Returns the route that the pod's own spec and annotation give. */
    Route of(PodFacts pod);

    /** Returns the routes to try if the pod turns the first one down. */
    default List<Route> alternatives(PodFacts pod) {
        return List.of();
    }
}
