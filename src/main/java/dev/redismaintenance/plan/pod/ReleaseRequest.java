package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.plan.HoldPurpose;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the input for {@link ReleasePlanner}: who wants to stop a pod, and how far the pod's maintenance is.
 *
 * @param kind the kind of request that would stop the pod, such as a drain; empty unless the webhook is blocking one
 * @param hold what keeping the pod running protects, given the reason in the status of its maintenance
 * @param lasted how long the maintenance has had that reason
 */
public record ReleaseRequest(Optional<StopRequest.Kind> kind, Progress progress, HoldPurpose hold, Duration lasted) {

    /**
     * How long a maintenance must be blocked for the same reason before the operator lets an unneeded pod stop anyway.
     * Most refusals last only until the nodes have exchanged their latest state by gossip.
     */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** How far the maintenance is. */
    public enum Progress {
        /** The pod returns to service, or has done so. */
        ENDING,
        UNDER_WAY,
        /** The maintenance is refused, or has waited for too long. */
        STALLED,
        /** The safety checks pass without the pod, and no step is left. */
        PREPARED
    }

    /**
     * Returns the input for checking whether a pod that was allowed to stop is still safe to stop. With this input,
     * {@link ReleasePlanner} never gives a running cluster node a new permission to stop.
     */
    public static ReleaseRequest toConfirm(Optional<StopRequest.Kind> kind) {
        return new ReleaseRequest(kind, Progress.UNDER_WAY, HoldPurpose.TURN, Duration.ZERO);
    }

    /** Returns the input for asking whether a pod can stop after its maintenance has finished all steps. */
    public static ReleaseRequest prepared() {
        return new ReleaseRequest(Optional.empty(), Progress.PREPARED, HoldPurpose.NOTHING, Duration.ZERO);
    }

    boolean isSteady() {
        return lasted.compareTo(STEADY) >= 0;
    }

    boolean is(StopRequest.Kind wanted) {
        return kind.equals(Optional.of(wanted));
    }

    /** Returns the input for asking whether a drain can evict a pod whose maintenance stays blocked for this reason. */
    public static ReleaseRequest ofStalledDrain(Reason reason) {
        return new ReleaseRequest(Optional.of(StopRequest.Kind.Drain), Progress.STALLED, reason.hold(), STEADY);
    }
}
