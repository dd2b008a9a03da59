package dev.redismaintenance.plan.pod;

/** Tells whether a pod may stop now, and why. Only {@link ReleasePlanner} creates this result. */
public record ReleaseDecision(Cause cause, DeletionCost cost) {

    /** Why a pod is released or held. */
    public enum Cause {
        /** Released: the pod's maintenance has nothing left to do. */
        PREPARED,
        /** Released: the pod has nothing to hand over, and waiting for its maintenance would protect nothing. */
        UNNEEDED,
        /** Released: the pod was released earlier, and the cluster can still do without it. */
        CONFIRMED,
        /**
         * Held: the cluster needs the pod, or nothing proves the opposite. The cost says what the pod is needed for.
         */
        NEEDED,
        /** Held: a replica that the same update has replaced has not copied its shard yet. */
        AWAITS_COPY,
        /**
         * Held: the pod waits for its maintenance, which is safer because a maintenance also waits for the pod's
         * return.
         */
        AWAITS_MAINTENANCE,
        /** Held: the pod is in service or returning to service, and nobody is trying to stop it. */
        IN_SERVICE
    }

    public boolean granted() {
        return cause == Cause.PREPARED || cause == Cause.UNNEEDED || cause == Cause.CONFIRMED;
    }
}
