package dev.redismaintenance.operator.drains;

import java.util.Optional;
import java.util.Set;

/**
 * An attempt to stop a pod on purpose, as the API server shows it to the webhook.
 *
 * @param uid       that of the pod that is meant; an eviction has one only as a precondition
 * @param dryRun    the request or its delete options ask for a dry run
 * @param drainable the pod in the request has the label that releases it; an eviction does not show the pod
 * @param restarted the containers that a resize restarts
 */
public record Disruption(
        String namespace,
        String pod,
        Optional<String> uid,
        Kind kind,
        boolean dryRun,
        boolean drainable,
        Set<String> restarted) {

    /** How the pod is to be stopped. */
    public enum Kind {
        EVICTION,
        /** The operator's own dry run of an eviction, which is to show that the pod is held. */
        PROBE,
        /** The StatefulSet controller deletes the pod: for an update, for a scale-down, or because it has ended. */
        CONTROLLER_DELETION,
        /** Anybody else deletes the pod. */
        DELETION,
        /** A resize in place restarts a container. */
        RESIZE;

        /** Returns whether the request must never be refused. Programs that delete pods do not expect that. */
        public boolean isOnlyDelayed() {
            return this == DELETION || this == RESIZE;
        }
    }

    public Disruption {
        restarted = Set.copyOf(restarted);
    }

    public Disruption(
            String namespace, String pod, Optional<String> uid, Kind kind, boolean dryRun, boolean drainable) {
        this(namespace, pod, uid, kind, dryRun, drainable, Set.of());
    }
}
