package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * Whether a pod was asked to leave, and whether it may.
 *
 * @param drainable the pod has the label that releases it, from a maintenance or from a person
 * @param unneeded the operator has set that label without a maintenance, because the pod has nothing to hand over
 * @param whileUnready it has done so while the pod was not ready
 */
public record LeaveState(Optional<LeaveRequest> request, boolean drainable, boolean unneeded, boolean whileUnready) {
    public static final LeaveState NONE = new LeaveState(Optional.empty(), false);

    public LeaveState(Optional<LeaveRequest> request, boolean drainable) {
        this(request, drainable, false, false);
    }
}
