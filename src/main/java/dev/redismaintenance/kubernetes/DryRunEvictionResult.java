package dev.redismaintenance.kubernetes;

/**
 * The API server's answer to a dry-run eviction.
 *
 * @param sentence the API server's message if it has refused the eviction, and otherwise an empty text
 */
public record DryRunEvictionResult(Answer answer, String sentence) {
    /** Says whether the eviction was refused, and by whom. */
    public enum Answer {
        HELD_BY_WEBHOOK,
        /**
         * The API server could not call this operator's webhook, and has refused because of
         * {@code failurePolicy: Fail}.
         */
        WEBHOOK_FAILED,
        /** A PodDisruptionBudget refuses to evict any pod that the operator has not labelled as released. */
        HELD_BY_CLOSED_BUDGET,
        /** The eviction would succeed, either now or as soon as an ordinary PodDisruptionBudget allows a disruption. */
        NOT_HELD,
        /** Something else has refused the eviction, so the answer does not show whether the pod is protected. */
        UNCLEAR
    }
}
