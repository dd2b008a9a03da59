package dev.redismaintenance.cluster.pod;

import java.time.Instant;

/**
 * Records that somebody has tried to stop a pod, and that the webhook has refused the attempt for now.
 *
 * @param at the time of the last recorded attempt
 */
public record StopRequest(Kind kind, Instant at) {
    /** The kind of request that would stop the pod. The names are stored in annotations and labels. */
    public enum Kind {
        /**
         * An eviction from a worker that is cordoned or marked for removal. Such an eviction starts a maintenance of
         * the whole worker.
         */
        Drain,
        /** An eviction that is not part of a drain, such as an eviction by the vertical pod autoscaler. */
        Eviction,
        /** The rolling update of the pod's StatefulSet. */
        Update,
        /** A deletion by anybody but the StatefulSet controller. */
        Deletion,
        /** A resize or a change of the image that restarts the server in place. */
        Resize,
        /** A scale-down of the StatefulSet removes the pod permanently. */
        ScaleDown;

        /**
         * Returns whether the request is handled like a pod deletion: the operator may fail over for it, but copies no
         * data. The webhook itself creates the NodeMaintenance for such a request.
         */
        public boolean isDeletion() {
            return this == Deletion || this == Resize || this == ScaleDown;
        }
    }
}
