package dev.redismaintenance.cluster.pod;

import java.time.Instant;

/**
 * Somebody has tried to stop the pod, and the webhook has refused that for now.
 *
 * @param at the time of the last recorded attempt
 */
public record LeaveRequest(Kind kind, Instant at) {
    /** What has asked the pod to leave. The names are stored in annotations and labels. */
    public enum Kind {
        /** An eviction from a worker that is cordoned or marked for removal. It concerns the whole worker. */
        Drain,
        /** Any other eviction, such as one of the vertical pod autoscaler. */
        Eviction,
        /** The rolling update of the pod's StatefulSet. */
        Update,
        /** A deletion by anybody but the StatefulSet controller. */
        Deletion,
        /** A resize in place that restarts the server. */
        Resize,
        /** The StatefulSet removes the pod for good. */
        ScaleDown;

        /** Returns whether the request waits only for a failover. The webhook itself creates the maintenance for such a request. */
        public boolean isDeletion() {
            return this == Deletion || this == Resize || this == ScaleDown;
        }
    }
}
