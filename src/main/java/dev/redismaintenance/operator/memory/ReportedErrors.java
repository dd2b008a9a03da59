package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the ongoing errors of one NodeMaintenance, so that each error is reported once and not at every attempt.
 */
public final class ReportedErrors {
    private final Set<String> missingPermissions = ConcurrentHashMap.newKeySet();
    private Optional<Instant> failingSince = Optional.empty();
    private Optional<NodeMaintenanceStatus> invalidStatus = Optional.empty();
    private boolean statusForbidden;

    /** Records a failed reconciliation, and returns for how long the reconciliations have been failing. */
    public Duration failed(Instant now) {
        failingSince = failingSince.or(() -> Optional.of(now));
        return Duration.between(failingSince.get(), now);
    }

    public void succeeded() {
        failingSince = Optional.empty();
    }

    /**
     * Returns the messages about missing permissions that were already published as events. The caller adds to this
     * set.
     */
    public Set<String> missingPermissions() {
        return missingPermissions;
    }

    /**
     * Returns the last status that the API server refused as invalid. The events for that status are already published.
     */
    public Optional<NodeMaintenanceStatus> invalidStatus() {
        return invalidStatus;
    }

    public boolean statusForbidden() {
        return statusForbidden;
    }

    /**
     * Records that the API server has rejected a write of the status.
     *
     * @param entering whether the maintenance is taking its pod or worker out of service. If it is ending instead, it
     *     continues despite an invalid status, so its events must still be published
     */
    public void statusRefused(NodeMaintenanceStatus status, KubernetesException why, boolean entering) {
        statusForbidden = why.refused() ? entering : statusForbidden || why.forbidden();
        invalidStatus = why.refused() ? Optional.of(status) : invalidStatus;
    }

    public void statusWritten() {
        statusForbidden = false;
        invalidStatus = Optional.empty();
    }
}
