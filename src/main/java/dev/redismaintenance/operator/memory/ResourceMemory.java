package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.Automatic;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a process remembers about one NodeMaintenance.
 *
 * @param automatic an automatic drain has created the resource
 * @param pods the pods whose slots are counted or moved for it
 */
public record ResourceMemory(
        String uid,
        boolean automatic,
        Set<String> pods,
        PhaseTracker phases,
        RevertedChanges reverted,
        ForcedOpening forcedOpening,
        FullCopies fullCopies,
        KeyCounts keyCounts,
        NamespaceDeletion namespaceDeletion,
        IdleState idle,
        ClientMemory clients,
        ReportedErrors errors) {

    ResourceMemory(NodeMaintenance resource) {
        this(
                resource.getMetadata().getUid(),
                Automatic.is(resource),
                ConcurrentHashMap.newKeySet(),
                new PhaseTracker(),
                new RevertedChanges(),
                new ForcedOpening(),
                new FullCopies(),
                new KeyCounts(),
                new NamespaceDeletion(),
                new IdleState(),
                new ClientMemory(),
                new ReportedErrors());
    }

    /** Restarts the deadlines, because the maintenance has ended or another process carries it out. */
    public void resetDeadlines() {
        phases.reset();
        forcedOpening.reset();
    }
}
