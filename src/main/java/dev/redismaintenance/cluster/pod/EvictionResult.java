package dev.redismaintenance.cluster.pod;

/**
 * The result of a request to evict a pod.
 *
 * @param message the text for users; a refusal names the PodDisruptionBudget and quotes the API server
 */
public record EvictionResult(Answer answer, String message) {
    public enum Answer {
        EVICTED,
        /** A PodDisruptionBudget forbids the eviction for now. */
        REFUSED_BY_BUDGET,
        /** The pod no longer exists, or a new pod has its name. */
        ANOTHER_POD
    }
}
