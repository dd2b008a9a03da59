package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * Whether a pod was asked to leave, and whether it may.
 *
 * @param drainable the pod has the label that releases it, from a maintenance or from a person
 * @param unneeded the operator has set that label without a maintenance, because the pod has nothing to hand over
 * @param whileUnready it has done so while the pod was not ready
 */
public record DisruptionApproval(
        Optional<LeaveRequest> request, boolean drainable, boolean unneeded, boolean whileUnready) {
    public static final DisruptionApproval NONE = new DisruptionApproval(Optional.empty(), false);

    public DisruptionApproval(Optional<LeaveRequest> request, boolean drainable) {
        this(request, drainable, false, false);
    }
}
