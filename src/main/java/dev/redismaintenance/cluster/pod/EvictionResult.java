package dev.redismaintenance.cluster.pod;

/**
 * What became of the request to evict a pod.
 *
 * @param message for a person; of a refusal: which budget, and what the API server says
 */
public record EvictionResult(Answer answer, String message) {
    public enum Answer {
        EVICTED,
        /** A PodDisruptionBudget does not allow it now. It may later. */
        REFUSED_BY_BUDGET,
        /** There is no pod of that name any more, or another one has the name. */
        ANOTHER_POD
    }
}
