package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import java.util.Optional;

/**
 * Tells the webhook which pods are protected. Every method answers from a cache, so the webhook keeps working while the
 * API server cannot be reached.
 */
public interface ProtectedPods {
    /** Returns the pod if it has opted in to automatic maintenance. */
    Optional<PodFacts> find(String namespace, String name);

    /**
     * Returns whether the cache lacks this pod although a StatefulSet that has opted in should have a pod of this name.
     * That happens while the pod is being recreated.
     */
    boolean expects(String namespace, String name);

    /**
     * Returns whether the pod's StatefulSet would recreate the pod while its other pods keep running. Returns false if
     * a scale-down removes the pod, or if the update strategy Recreate stops all pods at once.
     */
    boolean isKept(String namespace, PodFacts pod);

    /**
     * Returns whether the operator should have protected this pod from stopping without a handover. That is so if the
     * pod has opted in, and its StatefulSet does not remove it permanently. The pod can already be deleted.
     */
    default boolean wouldHold(String namespace, PodFacts pod) {
        return find(namespace, pod.name()).isPresent() && isKept(namespace, pod);
    }

    /** Returns whether the pod's StatefulSet wants a successor, but stops all pods first: its update strategy is Recreate. */
    default boolean isRecreated(String namespace, String name) {
        return find(namespace, name)
                .filter(pod -> pod.reach().statefulSet().isPresent())
                .filter(pod -> !isKept(namespace, pod) && wouldHold(namespace, pod))
                .isPresent();
    }

    /** Describes the scale-down that removes the pod, or returns empty if its StatefulSet still wants the pod. */
    Optional<ScaleDown> scaleDown(String namespace, String pod);

    /** Returns why a drain of the pod's worker would never finish, if the last check of the cluster has found that. */
    Optional<String> whyNotDrainable(String namespace, PodFacts pod);

    /** Returns whether the Kubernetes Node is cordoned or marked for removal. */
    boolean isLeaving(String kubernetesNode);
}
