package dev.redismaintenance.cluster.pod;

/**
 * Whether a pod could run on another Kubernetes Node.
 *
 * @param message        the text for users: the obstacle and its fix, or else the Kubernetes Nodes that could take the pod
 * @param fitsNewMachine no present Kubernetes Node takes the pod, but a new one like its own would
 * @param autoscaled     the Kubernetes Nodes show that an autoscaler runs
 */
public record ReschedulingVerdict(Kind kind, String message, boolean fitsNewMachine, boolean autoscaled) {
    public ReschedulingVerdict(Kind kind, String message) {
        this(kind, message, false, false);
    }

    public enum Kind {
        POSSIBLE,
        /** A volume of the pod exists on its present machine only. */
        VOLUME_BOUND,
        /** No other Kubernetes Node takes the pod. */
        NO_MACHINE
    }

    /** Returns whether a present Kubernetes Node takes the pod, or an autoscaler will add one that does. */
    public boolean expected() {
        return possible() || (fitsNewMachine && autoscaled);
    }

    public boolean possible() {
        return kind == Kind.POSSIBLE;
    }
}
