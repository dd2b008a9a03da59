package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The errors of one resource that go on, so that each is reported once and not at every attempt. */
public final class ReportedErrors {
    private final Set<String> missingPermissions = ConcurrentHashMap.newKeySet();
    private Optional<Instant> failingSince = Optional.empty();
    private Optional<NodeMaintenanceStatus> invalidStatus = Optional.empty();
    private boolean statusForbidden;

    /** Records a failed reconciliation, and returns for how long they have been failing. */
    public Duration failed(Instant now) {
        failingSince = failingSince.or(() -> Optional.of(now));
        return Duration.between(failingSince.get(), now);
    }

    public void succeeded() {
        failingSince = Optional.empty();
    }

    /** Returns the messages that an event has reported. The caller adds to this set. */
    public Set<String> missingPermissions() {
        return missingPermissions;
    }

    /** Returns the last status that the API server refused as invalid. Its events are published. */
    public Optional<NodeMaintenanceStatus> invalidStatus() {
        return invalidStatus;
    }

    public boolean statusForbidden() {
        return statusForbidden;
    }

    /** @param entering a maintenance that ends goes on without a refused status, so its events are still published */
    public void statusRefused(NodeMaintenanceStatus status, KubernetesException why, boolean entering) {
        statusForbidden = why.refused() ? entering : statusForbidden || why.forbidden();
        invalidStatus = why.refused() ? Optional.of(status) : invalidStatus;
    }

    public void statusWritten() {
        statusForbidden = false;
        invalidStatus = Optional.empty();
    }
}
