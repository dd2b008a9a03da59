package dev.redismaintenance.operator.drains;

/**
 * The result of one check of a deletion, a resize or a scale-down.
 *
 * @param response the answer, or the answer to give if the call of the webhook has to end before the wait does
 */
record DeletionFinding(AdmissionResponse response, Awaited awaited) {

    /** What the call waits for before it answers. */
    enum Awaited {
        NOTHING,
        SNAPSHOT,
        FAILOVER,
        REDIRECTS,
        /** A copy or a primary is on its way back. */
        COPY,
        /** The finding counts only if it lasts. */
        CONFIRMATION
    }
}
