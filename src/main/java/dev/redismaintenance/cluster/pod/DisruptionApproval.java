package dev.redismaintenance.cluster.pod;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells whether somebody has asked to stop a pod, and whether the pod's label allows the stop.
 *
 * @param admitted when the webhook last began to admit an eviction of the pod. The API server may delete the pod some
 *     seconds later
 */
public record DisruptionApproval(Optional<StopRequest> request, Label label, Optional<Instant> admitted) {

    public static final DisruptionApproval NONE =
            new DisruptionApproval(Optional.empty(), Label.NONE, Optional.empty());

    /**
     * How long an admitted eviction may still delete the pod. The API server asks the webhook once, and then retries
     * for up to ten seconds if its update of a PodDisruptionBudget conflicts ({@code EvictionsRetry} in
     * {@code eviction.go}). The other five seconds cover the webhook's call, and the fact that the webhook does not
     * renew a recent time of admission.
     */
    private static final Duration EVICTION_TIME = Duration.ofSeconds(15);

    /** Tells who has set the label {@code redis-maintenance.dev/drainable}, which allows the pod to stop. */
    public enum Label {
        NONE,
        /** The operator has set the label on a pod that is in maintenance. */
        MAINTENANCE,
        /** The operator has set the label on a pod that is not in maintenance and has nothing to hand over. */
        UNNEEDED,
        /** Somebody else has set the label. The operator neither checks nor removes such a label. */
        OVERRIDE
    }

    public boolean drainable() {
        return label != Label.NONE;
    }

    /** Returns whether the operator itself has set the label, and so has confirmed that the pod may stop. */
    public boolean released() {
        return label == Label.MAINTENANCE || label == Label.UNNEEDED;
    }

    public boolean unneeded() {
        return label == Label.UNNEEDED;
    }

    public boolean overridden() {
        return label == Label.OVERRIDE;
    }

    /** Returns whether an eviction that the webhook has admitted may still delete the pod. */
    public boolean mayBeEvicted(Instant now) {
        return admitted.filter(at -> Duration.between(at, now).abs().compareTo(EVICTION_TIME) < 0)
                .isPresent();
    }
}
