package dev.redismaintenance.cluster.pod;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Whether a pod was asked to leave, and whether it may.
 *
 * @param admitted when the webhook last began to admit an eviction. The API server may delete the pod some seconds after that
 */
public record DisruptionApproval(Optional<LeaveRequest> request, Label label, Optional<Instant> admitted) {

    public static final DisruptionApproval NONE =
            new DisruptionApproval(Optional.empty(), Label.NONE, Optional.empty());

    /**
     * The API server asks the webhook once, and may then repeat a conflict at a budget for ten seconds ({@code EvictionsRetry} in
     * {@code eviction.go}). The rest covers the webhook's call, and the age of a note that is not written again.
     */
    private static final Duration EVICTION_TIME = Duration.ofSeconds(15);

    /** Who has set the label that lets the pod go. */
    public enum Label {
        NONE,
        /** The operator has, for a pod in maintenance. */
        MAINTENANCE,
        /** The operator has, for a pod without a mark that has nothing to hand over. */
        UNNEEDED,
        /** Somebody else has. The operator neither checks nor removes it. */
        OVERRIDE
    }

    public boolean drainable() {
        return label != Label.NONE;
    }

    /** Returns whether the label is the operator's. */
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
