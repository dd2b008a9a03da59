package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.resource.Automatic;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What a process remembers about one NodeMaintenance.
 *
 * @param automatic an automatic drain has created the resource
 * @param pods the pods whose slots are counted or moved for it
 * @param cluster that of its pod; the maintenance of a worker has none
 * @param standingBy since when it was not observed, because another operator process is at work
 * @param deferrals for how many passes in a row its decision has given way to others
 */
public record ResourceMemory(
        String uid,
        boolean automatic,
        Set<String> pods,
        AtomicReference<Optional<ClusterMemory>> cluster,

        AtomicReference<Optional<Instant>> standingBy,
        PhaseTracker phases,
        RevertedChanges reverted,
        ForcedOpening forcedOpening,
        FullCopies fullCopies,
        KeyCounts keyCounts,
        NamespaceDeletion namespaceDeletion,
        AtomicInteger deferrals,
        AtomicReference<Optional<Unwritten>> unwritten,
        ClientMemory clients,
        ReportedErrors errors,
        MaintenanceLog log) {

    /** @param since when the stored status became outdated */
    public record Unwritten(NodeMaintenanceStatus status, Instant since) {}

    ResourceMemory(NodeMaintenance resource) {
        this(
                resource.getMetadata().getUid(),
                Automatic.is(resource),
                ConcurrentHashMap.newKeySet(),
                new AtomicReference<>(Optional.empty()),
                new AtomicReference<>(Optional.empty()),
                new PhaseTracker(),
                new RevertedChanges(),
                new ForcedOpening(),
                new FullCopies(),
                new KeyCounts(),
                new NamespaceDeletion(),
                new AtomicInteger(),
                new AtomicReference<>(Optional.empty()),
                new ClientMemory(),
                new ReportedErrors(),
                new MaintenanceLog());
    }

    /** Restarts the deadlines, because the maintenance has ended or another process carries it out. */
    public void resetDeadlines() {
        phases.reset();
        unwritten.set(Optional.empty());
        forcedOpening.reset();
    }
}
