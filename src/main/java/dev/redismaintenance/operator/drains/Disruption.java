package dev.redismaintenance.operator.drains;

import java.util.Optional;
import java.util.Set;

/**
 * An attempt to stop a pod on purpose, as the API server shows it to the webhook.
 *
 * @param uid the UID of the pod. An eviction has a UID only if its sender has set one as a precondition
 * @param dryRun whether the request or its delete options ask for a dry run
 * @param drainable whether the pod object in the request has the {@code drainable} label. The request for an eviction
 *     contains no pod object
 * @param restarted the containers that an update of the pod restarts
 * @param preempts whether a scheduler or a taint deletes the pod. Such a deletion waits only for a limited time
 * @param checkOnly whether the call may start no maintenance. That holds for the webhooks that fail closed, because their
 *     errors show their token to users. The first webhook gets the same request, and starts the maintenance
 */
public record Disruption(
        String namespace,
        String pod,
        Optional<String> uid,
        Kind kind,
        boolean dryRun,
        boolean drainable,
        Set<String> restarted,
        boolean preempts,
        boolean checkOnly) {

    /** How the pod is to be stopped. */
    public enum Kind {
        EVICTION,
        /** The operator sends a dry run of an eviction, to test that the webhook really holds the pod. */
        PROBE,
        /** The StatefulSet controller deletes the pod: for an update, for a scale-down, or because it has ended. */
        CONTROLLER_DELETION,
        /** Anybody else deletes the pod. */
        DELETION,
        /** A resize or a change of the image restarts a container in place. */
        RESIZE;

        /** Returns whether the sender may not repeat a refused request, so that the webhook keeps its call open. */
        public boolean waitsInCall() {
            return this == DELETION || this == RESIZE;
        }
    }

    public Disruption {
        restarted = Set.copyOf(restarted);
    }

    public Disruption(
            String namespace, String pod, Optional<String> uid, Kind kind, boolean dryRun, boolean drainable) {
        this(namespace, pod, uid, kind, dryRun, drainable, Set.of(), false);
    }

    public Disruption(
            String namespace,
            String pod,
            Optional<String> uid,
            Kind kind,
            boolean dryRun,
            boolean drainable,
            Set<String> restarted,
            boolean preempts) {
        this(namespace, pod, uid, kind, dryRun, drainable, restarted, preempts, false);
    }

    public Disruption asCheckOnly() {
        return new Disruption(namespace, pod, uid, kind, dryRun, drainable, restarted, preempts, true);
    }
}
