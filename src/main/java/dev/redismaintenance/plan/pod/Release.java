package dev.redismaintenance.plan.pod;

/** Whether a pod may stop now, and why. Only {@link ReleasePlanner} makes one. */
public record Release(Cause cause, DeletionCost cost) {

    /** Why a pod is released or held. */
    public enum Cause {
        /** Released: its maintenance has nothing left to do. */
        PREPARED,
        /** Released: it has nothing to hand over, and waiting for its maintenance would protect nothing. */
        UNNEEDED,
        /** Released: it was before, and the cluster can still do without it. */
        CONFIRMED,
        /** Held: the cluster needs it, or nothing shows that it does not. The cost says what for. */
        NEEDED,
        /** Held: a replica that the same update has replaced has no copy yet. */
        AWAITS_COPY,
        /** Held: its maintenance is the better way, because that waits for the pod's return. */
        AWAITS_MAINTENANCE,
        /** Held: nothing wants it to leave. */
        IN_SERVICE
    }

    public boolean granted() {
        return cause == Cause.PREPARED || cause == Cause.UNNEEDED || cause == Cause.CONFIRMED;
    }
}
