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
     * Returns the pods that have opted in to automatic maintenance, and the pods on which the webhook has recorded a
     * request to stop. The latter can be protected without any opt-in annotation, if their annotated StatefulSet was
     * deleted without its pods.
     *
     * @param sets the result of {@link #statefulSets}
     */
    List<PodFacts> pods(String namespace, Set<String> sets) throws KubernetesException;

    List<NodeMaintenance> maintenances(String namespace) throws KubernetesException;
}
