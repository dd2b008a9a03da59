package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;
import java.util.Set;

/**
 * Reads which StatefulSets and pods have opted in to automatic maintenance, from the API server and not from a cache.
 */
public interface UncachedOptIns {

    boolean serves(String namespace);

    /** Returns the names of the StatefulSets that have the annotation. */
    Set<String> statefulSets(String namespace) throws KubernetesException;

    /**
     * Returns the pods that have opted in. A pod with a recorded request to stop is included too, because it may have
     * inherited its opt-in from a deleted StatefulSet, and no annotation shows such an opt-in.
     *
     * @param sets the result of {@link #statefulSets}
     */
    List<PodFacts> pods(String namespace, Set<String> sets) throws KubernetesException;

    List<NodeMaintenance> maintenances(String namespace) throws KubernetesException;
}
