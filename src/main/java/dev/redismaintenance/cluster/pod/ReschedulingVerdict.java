package dev.redismaintenance.cluster.pod;

/**
 * Tells whether a pod could run on another worker.
 *
 * @param message the text for users: the obstacle and its fix, or else the workers that could take the pod
 * @param fitsNewMachine whether no existing worker can take the pod, but a new worker like the pod's present worker
 *     could
 * @param autoscaled whether the workers show that an autoscaler runs
 */
public record ReschedulingVerdict(Kind kind, String message, boolean fitsNewMachine, boolean autoscaled) {
    public ReschedulingVerdict(Kind kind, String message) {
        this(kind, message, false, false);
    }

    public enum Kind {
        POSSIBLE,
        /** A volume of the pod exists on its present worker only. */
        VOLUME_BOUND,
        /** No other worker can take the pod. */
        NO_MACHINE
    }

    /** Returns whether an existing worker can take the pod, or an autoscaler will add such a worker. */
    public boolean expected() {
        return possible() || (fitsNewMachine && autoscaled);
    }

    public boolean possible() {
        return kind == Kind.POSSIBLE;
    }
}
