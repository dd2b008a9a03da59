package dev.redismaintenance.kubernetes;

/**
 * The API server's answer to a dry-run eviction.
 *
 * @param sentence its own words, if it has refused
 */
public record EvictionProbe(Answer answer, String sentence) {
    /** Who has decided. */
    public enum Answer {
        HELD_BY_WEBHOOK,
        /** The call of this operator's webhook has failed, and the pod fails closed. */
        WEBHOOK_FAILED,
        /** A budget refuses the eviction of every pod without the label that releases it. */
        HELD_BY_CLOSED_BUDGET,
        /** The eviction would succeed, now or when an ordinary budget has room again. */
        NOT_HELD,
        /** Something else has refused, so the answer tells nothing. */
        UNCLEAR
    }
}
