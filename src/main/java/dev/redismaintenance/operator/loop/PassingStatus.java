package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.PresenceReader;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.resource.StageReader;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Leaves out the statuses of a drain that the next one replaces within moments. Ten pods pass some 300 of them, and each is sent to every
 * watcher. One that tells another maintenance or a new process something is written at once, and any other when it is overdue.
 */
record PassingStatus(Reconciliation r, Pace pace) {
    private static final Set<Reason> PASSING = Set.of(
            Reason.TakingSnapshot,
            Reason.Closing,
            Reason.WaitingForHandover,
            Reason.WaitingForViews,
            Reason.WaitingForPod,
            Reason.WaitingForReplica,
            Reason.ReportingAddress,
            Reason.RestoringSettings,
            Reason.Reopening,
            Reason.InMaintenance,
            Reason.EnteringNodes,
            Reason.EvictingPods,
            Reason.LeavingNodes);

    /** Returns the resource with the status that was left out last, so that the next one keeps what that one knew. */
    NodeMaintenance latest() {
        return r.memory()
                .unwritten()
                .get()
                .map(last -> Reported.with(r.resource(), last.status()))
                .orElse(r.resource());
    }

    /** Returns whether this status is left out. The caller then has to look again within {@link Pace#settled}. */
    boolean skips(NodeMaintenanceStatus status) {
        Instant since = r.memory()
                .unwritten()
                .get()
                .map(ResourceMemory.Unwritten::since)
                .orElse(r.now());
        boolean skips = r.now().isBefore(since.plus(pace.settled()))
                && !status.equals(r.resource().getStatus())
                && isOfDrain(r.resource())
                && tellsOnlyProgress(r.resource(), Reported.with(r.resource(), status));
        r.memory()
                .unwritten()
                .set(Optional.of(new ResourceMemory.Unwritten(status, since)).filter(last -> skips));
        return skips;
    }

    /** A person watches the steps of their own maintenance. */
    private boolean isOfDrain(NodeMaintenance m) {
        return Automatic.requestedBy(m).isPresent()
                && !Intent.dryRun(m)
                && (Intent.hasNodeName(m)
                        ? Reported.exists(m)
                        : Children.owner(m, r.all()).isPresent());
    }

    private static boolean tellsOnlyProgress(NodeMaintenance stored, NodeMaintenance next) {
        Stage before = StageReader.of(stored);
        Stage after = StageReader.of(next);
        if (after == Stage.ENDED) {
            // the resource is gone in a moment, and that of its worker reports the end
            return !Intent.hasNodeName(stored)
                    && stored.isMarkedForDeletion()
                    && Reported.restored(stored)
                    && !Outcomes.differ(stored, next.getStatus());
        }
        // only the status ties a maintenance to another one's snapshot once the pod has lost its label
        if (!Reported.notedBegun(stored)
                && Reported.restoresFrom(next)
                        .filter(snapshot -> snapshot.getOrigin() != SnapshotOrigin.Taken)
                        .isPresent()) {
            return false;
        }
        // others wait for a maintenance for as long as its status says that it waits for one of them
        boolean waited = StageReader.reason(stored)
                .filter(reason -> reason == Reason.WaitingForTurn || reason.postpones())
                .isPresent();
        if (StageReader.reason(next).filter(PASSING::contains).isEmpty()
                || waited
                || before.stalled()
                || after.stalled()) {
            return false;
        }
        if (Intent.hasNodeName(stored)) {
            return before == after && Reported.answered(stored);
        }
        // a pod that has left stays an ordinary node through these steps
        if (PresenceReader.wasAway(stored)) {
            return !Intent.wants(stored) || (PresenceReader.wasAway(next) && (before.settled() || before == after));
        }
        return before == after
                && !Reported.is(stored, ConditionType.Ready)
                && (after == Stage.ENTERING || (after == Stage.RETURNING && Reported.notedBegun(stored)));
    }
}
