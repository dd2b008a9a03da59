package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.regex.Pattern;

/**
 * Identifies all pods of a StatefulSet, or else a single pod. The pods are selected by name only, because the request
 * for an eviction does not contain the labels of the pod.
 */
public record FailClosedWorkload(String namespace, String name, boolean statefulSet) {
    static FailClosedWorkload of(String namespace, PodFacts pod) {
        return pod.reach()
                .statefulSet()
                .map(set -> new FailClosedWorkload(namespace, set, true))
                .orElseGet(() -> new FailClosedWorkload(namespace, pod.name(), false));
    }

    public boolean has(String pod) {
        return statefulSet ? pod.matches(Pattern.quote(name) + "-[0-9]+") : pod.equals(name);
    }
}
