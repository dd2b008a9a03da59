package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import java.util.Optional;

/** What the webhook needs to know. Every answer comes from a cache, also while the API server cannot be reached. */
public interface ProtectedPods {
    /** Returns the pod if it has opted in to automatic maintenance. */
    Optional<PodFacts> find(String namespace, String name);

    /** Returns whether a StatefulSet that has opted in has a pod of this name, which the cache may lack while it is recreated. */
    boolean expects(String namespace, String name);

    /** Returns whether the pod's StatefulSet would replace it while the others run. A scale-down and the strategy Recreate do not. */
    boolean isKept(String namespace, PodFacts pod);

    /** Returns whether a pod that may be gone by now has opted in, and is not removed for good by its StatefulSet. */
    default boolean wouldHold(String namespace, PodFacts pod) {
        return find(namespace, pod.name()).isPresent() && isKept(namespace, pod);
    }

    /** Returns how the StatefulSet of the pod removes it for good, if it does. */
    Optional<ScaleDown> scaleDown(String namespace, String pod);

    /** Returns the cause if the last check has found that a drain of the pod's worker would not end. */
    Optional<String> whyNotDrainable(String namespace, PodFacts pod);

    /** Returns whether the Kubernetes Node is cordoned or marked for removal. */
    boolean isLeaving(String kubernetesNode);
}
