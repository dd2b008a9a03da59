package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * How a StatefulSet updates its pods, by its spec and status. The controller lists the pods that it keeps, from the first ordinal on, and
 * replaces those from the partition's index on ({@code updateStatefulSet} in {@code stateful_set_control.go}). The pod management policy
 * and {@code maxUnavailable} decide only when it does so.
 *
 * @param revision  the one that pods are to have
 * @param rolling   its controller replaces pods by itself; else (OnDelete) whoever deletes them does
 * @param partition so many pods stay as they are, counted from the first
 * @param first     the ordinal of the first pod
 * @param replicas  pods beyond this number are removed, not updated
 */
public record UpdatePlan(String revision, boolean rolling, int partition, int first, int replicas) {
    public UpdatePlan(String revision, boolean rolling, int partition) {
        this(revision, rolling, partition, 0, Integer.MAX_VALUE);
    }

    /** Returns the number at the end of a pod's name. */
    public static Optional<Integer> ordinal(String pod) {
        return Optional.of(pod.substring(pod.lastIndexOf('-') + 1)).filter(text -> text.matches("\\d{1,9}")).map(Integer::valueOf);
    }

    public boolean concerns(PodFacts pod) {
        return rolling && ordinal(pod.name()).map(n -> n - first >= partition && n - first < replicas).orElse(true);
    }

    /** Returns whether a scale-down removes the pod. */
    public boolean removes(PodFacts pod) {
        return removes(pod.name());
    }

    /** Returns the same for a pod that may be gone already. */
    public boolean removes(String pod) {
        return ordinal(pod).filter(n -> n < first || n - first >= replicas).isPresent();
    }

    public boolean outdated(PodFacts pod) {
        return concerns(pod) && pod.revision().filter(r -> !r.hash().equals(revision)).isPresent();
    }
}
