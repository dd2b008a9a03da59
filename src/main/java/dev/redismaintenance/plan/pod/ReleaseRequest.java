package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.plan.Hold;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.util.Optional;

/**
 * What has asked a pod to leave, and how far its maintenance is.
 *
 * @param kind empty unless the webhook holds the pod
 * @param hold what the present reason of the maintenance protects
 * @param lasted for how long it has had that reason
 */
public record ReleaseRequest(Optional<LeaveRequest.Kind> kind, Progress progress, Hold hold, Duration lasted) {

    /** Most refusals last only while gossip spreads. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** How far the maintenance is. */
    public enum Progress {
        /** The pod returns to service, or has done so. */
        ENDING,
        UNDER_WAY,
        /** It is refused, or has waited for too long. */
        STALLED,
        /** The safety checks pass without the pod, and no step is left. */
        PREPARED
    }

    /** Returns a request that no pod is released for anew. It only asks whether an existing release still holds. */
    public static ReleaseRequest toConfirm(Optional<LeaveRequest.Kind> kind) {
        return new ReleaseRequest(kind, Progress.UNDER_WAY, Hold.TURN, Duration.ZERO);
    }

    /** Returns the request of a maintenance that has nothing left to do. */
    public static ReleaseRequest prepared() {
        return new ReleaseRequest(Optional.empty(), Progress.PREPARED, Hold.NOTHING, Duration.ZERO);
    }

    boolean isSteady() {
        return lasted.compareTo(STEADY) >= 0;
    }

    boolean is(LeaveRequest.Kind wanted) {
        return kind.equals(Optional.of(wanted));
    }

    /** Returns the request of a drain that stays stalled for this reason. */
    public static ReleaseRequest ofStalledDrain(Reason reason) {
        return new ReleaseRequest(Optional.of(LeaveRequest.Kind.Drain), Progress.STALLED, reason.hold(), STEADY);
    }
}
