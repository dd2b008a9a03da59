package dev.redismaintenance.metrics;

/** How something that is counted ended. */
public enum Outcome {
    /** The reconciliation was completed. */
    Succeeded,
    /** It was not completed, and is repeated. */
    Failed,
    /** The replica took over. */
    Promoted,
    /** The replica did not take over, and the failover was requested again. */
    NotPromoted,
    /** The webhook let the pod go. */
    Allowed,
    /** The webhook answered that the pod has to stay for now. */
    Refused,
    /** The caller of the webhook showed no valid token. */
    Unauthorized,
    /** The request to the webhook was no AdmissionReview, or too large. */
    Malformed
}
