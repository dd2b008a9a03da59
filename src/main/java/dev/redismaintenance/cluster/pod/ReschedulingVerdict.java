package dev.redismaintenance.cluster.pod;

/**
 * Could a pod run on another Kubernetes Node than its present one?
 *
 * @param message for a person: what binds the pod, and what to do about it; where nothing does, which Kubernetes Nodes could take it
 */
public record ReschedulingVerdict(Kind kind, String message) {
    public enum Kind {
        POSSIBLE,
        /** A volume of the pod exists on its present machine only. */
        VOLUME_BOUND,
        /** No other Kubernetes Node takes the pod. */
        NO_MACHINE
    }

    public boolean possible() {
        return kind == Kind.POSSIBLE;
    }
}
