package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What the operator remembers about one NodeMaintenance.
 *
 * @param automatic whether the resource is an automatic maintenance
 * @param pods the pods whose slots are counted or moved for this resource
 * @param cluster the cluster of the resource's pod, or empty for the maintenance of a worker
 * @param standingBy since when this process has not observed the resource because another operator process is active
 * @param deferrals in how many passes in a row the resource's step was deferred in favour of other maintenances
 */
public record ResourceMemory(
        String uid,
        boolean automatic,
        Set<String> pods,
        AtomicReference<Optional<ClusterMemory>> cluster,

        AtomicReference<Optional<Instant>> standingBy,
        PhaseTracker phases,
        RevertedChangeCounter reverted,
        SkipRestoreDeadline forcedOpening,
        FullSyncCounter fullCopies,
        KeyLossDetector keyCounts,
        NamespaceDeletionDetector namespaceDeletion,
        AtomicInteger deferrals,
        AtomicReference<Optional<Unwritten>> unwritten,
        ClientMemory clients,
        ReportedErrors errors,
        MaintenanceLog log) {

    /**
     * A computed status whose write to the API server was skipped.
     *
     * @param since when the stored status became outdated
     */
    public record Unwritten(NodeMaintenanceStatus status, Instant since) {}

    ResourceMemory(NodeMaintenance resource) {
        this(
                resource.getMetadata().getUid(),
                AutomaticMaintenance.is(resource),
                ConcurrentHashMap.newKeySet(),
                new AtomicReference<>(Optional.empty()),
                new AtomicReference<>(Optional.empty()),
                new PhaseTracker(),
                new RevertedChangeCounter(),
                new SkipRestoreDeadline(),
                new FullSyncCounter(),
                new KeyLossDetector(),
                new NamespaceDeletionDetector(),
                new AtomicInteger(),
                new AtomicReference<>(Optional.empty()),
                new ClientMemory(),
                new ReportedErrors(),
                new MaintenanceLog());
    }

    /**
     * Restarts the deadlines. This is called when the maintenance has ended or another operator process carries it out.
     */
    public void resetDeadlines() {
        phases.reset();
        unwritten.set(Optional.empty());
        forcedOpening.reset();
    }
}
