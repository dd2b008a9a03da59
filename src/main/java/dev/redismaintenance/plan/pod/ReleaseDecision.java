package dev.redismaintenance.plan.pod;

/** Tells whether a pod may stop now, and why. Only {@link ReleasePlanner} creates this result. */
public record ReleaseDecision(Cause cause, DeletionCost cost) {

    /** Why the operator allows a pod to stop (released), or keeps it running (held). */
    public enum Cause {
        /** The pod is allowed to stop, because its maintenance has finished all steps. */
        PREPARED,
        /** The pod is allowed to stop before its maintenance has finished, because it has nothing to hand over. */
        UNNEEDED,
        /** The pod was allowed to stop earlier, and the cluster can still do without it. */
        CONFIRMED,
        /**
         * The pod must keep running, because the cluster needs it or the operator cannot rule that out.
         * {@link ReleaseDecision#cost} says what would be lost.
         */
        NEEDED,
        /**
         * The pod must keep running, because a replica that the same rolling update has replaced is not in sync yet.
         */
        AWAITS_COPY,
        /**
         * The pod must keep running until its maintenance has finished. That is safer than stopping it now, because a
         * maintenance also waits for the pod to come back.
         */
        AWAITS_MAINTENANCE,
        /** The pod must keep running: it is in service or returning to service, and nobody is trying to stop it. */
        IN_SERVICE
    }

    public boolean granted() {
        return cause == Cause.PREPARED || cause == Cause.UNNEEDED || cause == Cause.CONFIRMED;
    }
}
