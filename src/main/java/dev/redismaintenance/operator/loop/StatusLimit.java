package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Stage;
import java.time.Instant;
import java.util.Optional;

/**
 * Limits how often the statuses of a drain are written. Ten pods pass some 300 of them, and each is sent to every watcher. A status is
 * written at once if it releases a worker, ends a release, announces a failover or begins a wait. Any other is written after ten seconds.
 *
 * <p>No decision of this version depends on the limit, but an operator pod of an earlier version acts on those statuses. A limit that knew
 * only {@code Ready} and {@code Stalled} wrote 169 statuses instead of 104 for the 16 pods of {@code DrainCostTest}.
 */
record StatusLimit(Reconciliation r, Pace pace) {

    /** Returns the resource with the status that was left out last, so that the next one keeps what that one knew. */
    NodeMaintenance latest() {
        return r.memory()
                .unwritten()
                .get()
                .map(last -> Reported.with(r.resource(), last.status()))
                .orElse(r.resource());
    }

    /** Returns whether this status is left out. The caller then has to look again within {@link Pace#settled}. */
    boolean skips(NodeMaintenanceStatus status, ProgressRecord progress) {
        Instant since = r.memory()
                .unwritten()
                .get()
                .map(ResourceMemory.Unwritten::since)
                .orElse(r.now());
        boolean skips = isOfDrain(r.resource())
                && !status.equals(r.resource().getStatus())
                && r.now().isBefore(since.plus(pace.settled()))
                && !isNews(status, progress);
        r.memory()
                .unwritten()
                .set(Optional.of(new ResourceMemory.Unwritten(status, since)).filter(last -> skips));
        return skips;
    }

    private boolean isNews(NodeMaintenanceStatus status, ProgressRecord next) {
        NodeMaintenance stored = r.resource();
        if (next.stage() == Stage.ENDED && stored.isMarkedForDeletion() && !Intent.hasNodeName(stored)) {
            // the resource is gone in a moment, and that of its worker reports the end
            return Outcomes.differ(stored, status);
        }
        ProgressRecord before = ProgressReader.record(stored);
        // a pod that has left releases no worker
        boolean underWay = next.stage() == Stage.ENTERING
                || next.stage() == Stage.RETURNING
                || (next.is(Fact.LEFT) && next.stage().servesNothing());
        boolean withdraws = before.stage() == Stage.RELEASED && !before.is(Fact.LEFT) && !next.is(Fact.LEFT);
        return next.stage().stalled()
                || Reported.is(stored, ConditionType.Stalled)
                || (next.stage() != before.stage() && (withdraws || !underWay))
                || (next.is(Fact.FAILOVER) && !before.is(Fact.FAILOVER));
    }

    /** A person watches the steps of their own maintenance. */
    private boolean isOfDrain(NodeMaintenance m) {
        return Automatic.requestedBy(m).isPresent()
                && !Intent.dryRun(m)
                && (Intent.hasNodeName(m)
                        ? Reported.exists(m)
                        : Children.owner(m, r.all()).isPresent());
    }
}
