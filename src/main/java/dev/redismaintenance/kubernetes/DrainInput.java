package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The input of automatic maintenance. Every answer comes from a cache. */
public interface DrainInput extends ProtectedPods {

    /** Returns the pods that have the annotation, by namespace. */
    Map<String, Set<String>> askingPods();

    /** Returns the StatefulSets that have the annotation, by namespace. */
    Map<String, Set<String>> askingSets();

    /** Returns the pods with a recorded request to leave, by namespace. */
    Map<String, Set<String>> requestedPods();

    /** Returns the pods that have the mark of a maintenance, by namespace. */
    Map<String, Set<String>> markedPods();

    /** Returns the cached pods of the namespace, whether or not they have opted in. */
    List<PodFacts> pods(String namespace);

    /** Returns the update plans of the StatefulSets of these pods, by name. */
    Map<String, UpdatePlan> updates(String namespace, Set<String> pods);

    /** Returns whether a scale-down has removed the pod of this name. A StatefulSet without pods counts as paused. */
    boolean isScaledAway(String namespace, String pod);

    /** Returns whether no StatefulSet exists that could create a pod of this name. */
    boolean lacksStatefulSet(String namespace, String pod);

    /** Returns whether the lists of the namespace are complete. Half a list would end the maintenances of the other half. */
    boolean knows(String namespace);

    /** Returns all Kubernetes Nodes, or empty while they are not known. */
    Optional<List<Machine>> machines();
}
