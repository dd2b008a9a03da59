package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;
import java.util.Set;

/** What has opted in to automatic maintenance, as the API server says past all caches. */
public interface FreshOptIns {

    boolean serves(String namespace);

    /** Returns the names of the StatefulSets that have the annotation. */
    Set<String> statefulSets(String namespace) throws KubernetesException;

    /**
     * Returns the pods that have opted in. A recorded request counts too, because an inherited opt-in shows in no annotation.
     *
     * @param sets the result of {@link #statefulSets}
     */
    List<PodFacts> pods(String namespace, Set<String> sets) throws KubernetesException;

    List<NodeMaintenance> maintenances(String namespace) throws KubernetesException;
}
