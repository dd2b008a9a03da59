package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the progress that version 0.2.0 and earlier versions stored only in the status. No other class uses a status as
 * an input for decisions.
 */
public final class LegacyStatusReader {

    /**
     * If the condition {@code Ready} has one of these reasons, the earlier operator version may already have sent
     * {@code CLUSTER FAILOVER}.
     */
    private static final Set<Reason> FAILING_OVER =
            Set.of(Reason.HandingOver, Reason.RestoringShards, Reason.WaitingForHandover);

    private LegacyStatusReader() {}

    /** Derives a progress record from the status. Returns empty if no operator has written a status. */
    static Optional<ProgressRecord> progress(NodeMaintenance m) {
        if (!ReportedStatus.exists(m)) {
            return Optional.empty();
        }
        NodeMaintenanceStatus status = m.getStatus();
        Reason reason = ReportedStatus.reason(m).orElse(Reason.EnteringNodes);
        boolean stalled = ReportedStatus.is(m, ConditionType.Stalled);
        boolean leaving = ConditionList.find(m, ConditionType.Restored).isPresent();
        boolean ready = ReportedStatus.is(m, ConditionType.Ready);
        boolean moving = status.getMove() != null && status.getMove().getTotalBytes() != null;
        boolean entering = !leaving && (m.getSpec().getMode().enters() || !ReportedStatus.answered(m));
        MaintenanceStage stage =
                MaintenanceStage.of(entering, MaintenanceIntent.dryRun(m) && !moving, reason, stalled, ready);
        Set<Fact> facts = ProgressRecord.holding(Map.of(
                Fact.LEFT,
                        ReportedStatus.closedBy(m, Finding.ServesElsewhere)
                                || ReportedStatus.closedBy(m, Finding.GoingHome),
                Fact.SERVES, ReportedStatus.closedBy(m, Finding.ServesElsewhere),
                Fact.REPLICA, status.getNodes().stream().anyMatch(node -> node.getRole() == NodeRole.REPLICA),
                Fact.FAILOVER, !MaintenanceIntent.dryRun(m) && FAILING_OVER.contains(reason),
                Fact.RESTORED, ReportedStatus.is(m, ConditionType.Restored),
                Fact.CLOSED, ReportedStatus.closed(m),
                Fact.UNCORDONED, ReportedStatus.closedBy(m, Finding.Uncordoned),
                Fact.LEAVING, leaving,
                Fact.UNDONE,
                        ConditionList.find(m, ConditionType.Ready)
                                .filter(ConditionList::tellsTheEnd)
                                .isPresent()));
        long generation = Optional.ofNullable(status.getObservedGeneration()).orElse(0L);
        return Optional.of(
                new ProgressRecord(generation, stage, Optional.of(reason).filter(cause -> stalled), facts, texts(m)));
    }

    private static Map<Text, String> texts(NodeMaintenance m) {
        Optional<Condition> slots = ConditionList.find(m, ConditionType.ShardsMigrated);
        String pending = m.getStatus().getNodes().stream()
                .filter(node -> MaintenanceIntent.hasNodeName(m) && node.getMaintenance() == null)
                .map(NodeStatus::getPodName)
                .collect(Collectors.joining(","));
        return ProgressRecord.present(Map.of(
                Text.SNAPSHOT, ReportedStatus.restoresFrom(m).map(SnapshotStatus::getName),
                Text.SINCE, Optional.ofNullable(m.getStatus().getSince()),
                Text.SLOTLESS,
                        slots.filter(c -> c.getStatus() == ConditionStatus.True).map(Condition::getLastTransitionTime),
                Text.PROMOTED,
                        slots.filter(c -> c.getReason().equals(Finding.Promoted.name()))
                                .map(Condition::getLastTransitionTime),
                Text.PENDING, Optional.of(pending),
                Text.LAST_WORKER, ReportedStatus.lastWorker(m, Optional.empty())));
    }

    /**
     * Returns whether the progress annotation is outdated, because an old operator pod has continued the maintenance
     * during an upgrade. Old versions write only the status. The sign is a condition that is newer than the annotation
     * and contradicts it. The current version never causes that, because it writes the annotation first.
     */
    static boolean supersedes(NodeMaintenance m, ProgressAnnotation.Stored stored) {
        MaintenanceStage stage = stored.progress().stage();
        return contradicts(
                        m,
                        ConditionType.Ready,
                        stage == MaintenanceStage.RELEASED || stage == MaintenanceStage.ENDED,
                        stored.time())
                || contradicts(m, ConditionType.Stalled, stage.stalled(), stored.time());
    }

    private static boolean contradicts(NodeMaintenance m, ConditionType type, boolean recorded, String time) {
        return ConditionList.find(m, type)
                .filter(c -> (c.getStatus() == ConditionStatus.True) != recorded && c.getLastTransitionTime() != null)
                .filter(c -> c.getLastTransitionTime().compareTo(time) > 0)
                .isPresent();
    }

    /**
     * Returns whether an earlier operator version may have set {@code cluster-replica-no-failover} on the server, so
     * that the setting has to be restored. The status of such a version lacks the condition {@code SameVersion}.
     */
    public static boolean mayHaveForbiddenPromotion(NodeMaintenance m) {
        return ReportedStatus.notedBegun(m) && !ReportedStatus.is(m, ConditionType.SameVersion);
    }
}
