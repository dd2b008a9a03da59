package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.MaintenanceStage;
import java.time.Instant;
import java.util.Optional;

/**
 * Limits how often the operator writes the statuses of the NodeMaintenances of a drain. A drain of ten pods goes
 * through some 300 statuses, and the API server sends each written status to every watcher. A status is written at once
 * if it releases a worker, withdraws a release, announces a failover or begins a wait. Any other status is written
 * after ten seconds.
 *
 * <p>No decision of this version depends on the status. But during an upgrade, an operator pod of an earlier version
 * acts on the statuses that are written at once. A simpler rule that looked only at {@code Ready} and {@code Stalled}
 * wrote 169 statuses instead of 104 for the 16 pods of {@code DrainCostTest}.
 */
record StatusWriteThrottle(MaintenanceInPass r, Pace pace) {

    /**
     * Returns the resource with the last status that was computed but not written. The next status builds on that
     * status, so that no information is lost.
     */
    NodeMaintenance latest() {
        return r.memory()
                .unwritten()
                .get()
                .map(last -> ReportedStatus.with(r.resource(), last.status()))
                .orElse(r.resource());
    }

    /**
     * Returns whether the write of this status is skipped. If so, the caller has to reconcile again within
     * {@link Pace#settled}.
     */
    boolean skips(NodeMaintenanceStatus status, ProgressRecord progress) {
        Instant since = r.memory()
                .unwritten()
                .get()
                .map(ResourceMemory.Unwritten::since)
                .orElse(r.now());
        boolean skips = isOfDrain(r.resource())
                && !status.equals(r.resource().getStatus())
                && r.now().isBefore(since.plus(pace.settled()))
                && !isUrgent(status, progress);
        r.memory()
                .unwritten()
                .set(Optional.of(new ResourceMemory.Unwritten(status, since)).filter(last -> skips));
        return skips;
    }

    private boolean isUrgent(NodeMaintenanceStatus status, ProgressRecord next) {
        NodeMaintenance stored = r.resource();
        if (next.stage() == MaintenanceStage.ENDED
                && stored.isMarkedForDeletion()
                && !MaintenanceIntent.hasNodeName(stored)) {
            // This pod's NodeMaintenance is about to disappear. Its last status is worth writing only if the pod could
            // not be restored to its original state, which the worker's NodeMaintenance then reports.
            return Outcomes.differ(stored, status);
        }
        ProgressRecord before = ProgressReader.record(stored);
        // Nobody waits for these intermediate stages, so their statuses can be written later. That includes a pod that
        // may stop but has already left the worker, because it does not matter for the worker's shutdown.
        boolean underWay = next.stage() == MaintenanceStage.ENTERING
                || next.stage() == MaintenanceStage.RETURNING
                || (next.is(Fact.LEFT) && next.stage().servesNothing());
        boolean withdraws = before.stage() == MaintenanceStage.RELEASED && !before.is(Fact.LEFT) && !next.is(Fact.LEFT);
        return next.stage().stalled()
                || ReportedStatus.is(stored, ConditionType.Stalled)
                || (next.stage() != before.stage() && (withdraws || !underWay))
                || (next.is(Fact.FAILOVER) && !before.is(Fact.FAILOVER));
    }

    /** Only the statuses of drains are limited, because a person watches each step of a manual maintenance. */
    private boolean isOfDrain(NodeMaintenance m) {
        return AutomaticMaintenance.requestedBy(m).isPresent()
                && !MaintenanceIntent.dryRun(m)
                && (MaintenanceIntent.hasNodeName(m)
                        ? ReportedStatus.exists(m)
                        : Children.owner(m, r.all()).isPresent());
    }
}
