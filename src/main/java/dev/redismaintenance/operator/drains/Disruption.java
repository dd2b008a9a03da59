package dev.redismaintenance.operator.drains;

import java.util.Optional;

/**
 * An attempt to stop a pod on purpose, as the API server shows it to the webhook.
 *
 * @param uid       that of the pod that is meant; an eviction has one only as a precondition
 * @param dryRun    the request or its delete options ask for a dry run
 * @param drainable the pod in the request has the label that releases it; only a deletion shows the pod
 */
public record Disruption(
        String namespace, String pod, Optional<String> uid, Kind kind, boolean dryRun, boolean drainable) {
    /** How the pod is to be stopped. */
    public enum Kind {
        EVICTION,
        /** The StatefulSet controller deletes the pod: for an update, for a scale-down, or because it has ended. */
        CONTROLLER_DELETION
    }
}
