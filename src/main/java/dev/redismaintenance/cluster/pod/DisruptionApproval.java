package dev.redismaintenance.cluster.pod;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells whether somebody has asked to stop a pod, and whether the pod has the label {@code drainable} that allows the
 * stop.
 *
 * @param admitted when the operator's webhook last allowed an eviction of the pod. The API server can delete the pod up
 *     to some seconds after that time
 */
public record DisruptionApproval(Optional<StopRequest> request, Label label, Optional<Instant> admitted) {

    public static final DisruptionApproval NONE =
            new DisruptionApproval(Optional.empty(), Label.NONE, Optional.empty());

    /**
     * How long the API server can still delete a pod after the operator's webhook has allowed its eviction. The API
     * server asks the webhook only once, and then retries for up to ten seconds if its update of a PodDisruptionBudget
     * conflicts ({@code EvictionsRetry} in {@code eviction.go}). Five seconds are added, because the call of the
     * webhook takes time, and because the webhook does not record a new time for an eviction that is repeated at once.
     */
    private static final Duration EVICTION_TIME = Duration.ofSeconds(15);

    /** Tells who has set the label {@code redis-maintenance.dev/drainable}, which allows the pod to stop. */
    public enum Label {
        NONE,
        /** The operator has labelled the pod as drainable as part of the pod's maintenance. */
        MAINTENANCE,
        /**
         * The operator has labelled the pod as drainable without a maintenance, because it has nothing to hand over.
         */
        UNNEEDED,
        /** Somebody else has labelled the pod as drainable, to let it stop without the operator's checks. */
        OVERRIDE
    }

    public boolean drainable() {
        return label != Label.NONE;
    }

    /**
     * Returns whether the operator itself has labelled the pod as drainable, and so has confirmed that it is safe to
     * stop.
     */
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
