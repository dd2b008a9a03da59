package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.plan.HoldPurpose;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the input for {@link ReleasePlanner}: who wants to stop a pod, and how far the pod's maintenance is.
 *
 * @param kind the kind of request that would stop the pod; empty unless the webhook holds the pod
 * @param hold what holding the pod protects, given the present reason of the maintenance
 * @param lasted how long the maintenance has had that reason
 */
public record ReleaseRequest(Optional<StopRequest.Kind> kind, Progress progress, HoldPurpose hold, Duration lasted) {

    /**
     * How long a reason has to last before a pod is released without its maintenance. Most refusals last only while
     * gossip spreads.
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
     * Returns a request that only asks whether an existing release still holds. It never releases a running cluster
     * node that was not released before.
     */
    public static ReleaseRequest toConfirm(Optional<StopRequest.Kind> kind) {
        return new ReleaseRequest(kind, Progress.UNDER_WAY, HoldPurpose.TURN, Duration.ZERO);
    }

    /** Returns the request of a maintenance that has nothing left to do. */
    public static ReleaseRequest prepared() {
        return new ReleaseRequest(Optional.empty(), Progress.PREPARED, HoldPurpose.NOTHING, Duration.ZERO);
    }

    boolean isSteady() {
        return lasted.compareTo(STEADY) >= 0;
    }

    boolean is(StopRequest.Kind wanted) {
        return kind.equals(Optional.of(wanted));
    }

    /** Returns the request of a drain that stays stalled for this reason. */
    public static ReleaseRequest ofStalledDrain(Reason reason) {
        return new ReleaseRequest(Optional.of(StopRequest.Kind.Drain), Progress.STALLED, reason.hold(), STEADY);
    }
}
