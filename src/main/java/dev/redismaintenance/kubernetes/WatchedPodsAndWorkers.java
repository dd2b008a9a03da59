package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Provides the pods, StatefulSets and workers from which the operator detects drains and rolling updates. Every method
 * answers from a cache.
 */
public interface WatchedPodsAndWorkers extends ProtectedPods {

    /**
     * Returns the names of the pods that have opted in by their own annotation, by their Namespace, or as orphans of an
     * annotated StatefulSet. The result is grouped by namespace.
     */
    Map<String, Set<String>> optedInPods();

    /** Returns the names of the StatefulSets that have opted in to automatic maintenance, by namespace. */
    Map<String, Set<String>> optedInStatefulSets();

    /** Returns the names of the pods on which the webhook has recorded a request to stop, by namespace. */
    Map<String, Set<String>> podsAskedToStop();

    /** Returns the names of the pods that are marked as in maintenance, by namespace. */
    Map<String, Set<String>> markedPods();

    /** Returns the cached pods of the namespace, whether or not they have opted in. */
    List<PodFacts> pods(String namespace);

    /**
     * Returns the rolling update settings (target revision, partition) of these pods' StatefulSets, by StatefulSet
     * name.
     */
    Map<String, UpdatePlan> updates(String namespace, Set<String> pods);

    /**
     * Returns whether a scale-down has removed the pod of this name for good. Returns false if the StatefulSet is
     * scaled to zero, because the operator assumes that such a cluster is only paused.
     */
    boolean isScaledAway(String namespace, String pod);

    /** Returns whether no StatefulSet exists that could create a pod of this name. */
    boolean lacksStatefulSet(String namespace, String pod);

    /**
     * Returns whether the caches are complete enough to tell which pods of the namespace have opted in. Otherwise a pod
     * that is only missing from a cache would seem to have opted out, and the operator would end its maintenance.
     */
    boolean knows(String namespace);

    /** Returns all Kubernetes Nodes, or empty while they are not known. */
    Optional<List<WorkerDrainState>> machines();
}
