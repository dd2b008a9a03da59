package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * Whether a pod was asked to leave, and whether it may.
 *
 * @param drainable the pod has the label that releases it, from a maintenance or from a person
 */
public record LeaveState(Optional<LeaveRequest> request, boolean drainable) {
    public static final LeaveState NONE = new LeaveState(Optional.empty(), false);
}
