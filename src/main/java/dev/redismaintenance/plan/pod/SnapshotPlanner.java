package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The next step towards a snapshot that is made ahead, for a node that is not in maintenance.
 *
 * <ol>
 * <li>What is there already under that name stays as it is: it is told when it is of this node, else refused.</li>
 * <li>A node that is in maintenance is not recorded: that is not how it shall be.</li>
 * <li>The cluster must be in order, and no maintenance at work in it.</li>
 * <li>Record; then the oldest ones that are too many go.</li>
 * </ol>
 */
public final class SnapshotPlanner {
    private SnapshotPlanner() {
    }

    /**
     * @param left    what {@link LeavePlanner} decided: a maintenance of this request is left first
     * @param blocked why nothing could be looked at
     */
    public static Decision decide(Decision left, Situation s, Request request, WantedSnapshot wanted, Optional<Trouble> blocked) {
        if (!(left instanceof Decision.Done)) {
            return left;
        }
        if (wanted.taken().isPresent()) {
            return Decisions.refuse(Reason.SnapshotUnusable, wanted.taken().get());
        }
        if (wanted.found().isPresent()) {
            return found(s, request, wanted, wanted.found().get());
        }
        Optional<Trouble> trouble = blocked.or(s::trouble);
        if (trouble.isPresent()) {
            return trouble.get().beforeBeginning();
        }
        if (s.mark().isPresent() || !s.alsoHeldBy().isEmpty() || s.sharesSnapshot()) {
            return Decisions.wait(Reason.WaitingForTurn, "pod " + request.podName() + " is in maintenance, or about to be. The snapshot "
                    + "is created when that is over");
        }
        List<Verdict> verdicts = SafetyCheckPhase.ADVANCE_SNAPSHOT.heard(Decisions.ask(s, s.view(), s.awayWithoutTarget(), Set.of()));
        return Decisions.blocked(SafetyCheckPhase.ADVANCE_SNAPSHOT, verdicts, Reason.GateRefused)
                .orElseGet(() -> new Decision.Act(new Step.RecordSnapshot(wanted.name()),
                Reason.RecordingSnapshot, "recording the state of pod " + request.podName() + " and its cluster in ConfigMap "
                        + wanted.name(), verdicts));
    }

    private static Decision found(Situation s, Request request, WantedSnapshot wanted, Placement placement) {
        boolean own = placement.activation().equals(request.uid());
        boolean other = s.node().map(n -> !n.equals(placement.node())).orElseGet(() -> !placement.podName().equals(request.podName()));
        if (!own && other) {
            return Decisions.refuse(Reason.SnapshotUnusable, "the ConfigMap " + wanted.name() + " is a snapshot of node " + placement.node().brief() + " (pod "
                    + placement.podName() + "), taken at " + placement.takenAt() + ", not of the node in pod " + request.podName()
                    + ". It is not changed: choose another name in takeSnapshot, or delete the ConfigMap");
        }
        if (wanted.surplus().isPresent()) {
            return Decisions.act(new Step.DeleteSnapshot(wanted.surplus().get()), Reason.RemovingOldSnapshots, "deleting the snapshot " + wanted.surplus().get()
                    + " of pod " + request.podName() + ", the oldest: there are more than operator.snapshotsKept allows");
        }
        return new Decision.Done(Reason.SnapshotRecorded, "the state of pod " + request.podName() + " (node " + placement.node().brief()
                + ") and its cluster at "
                + placement.takenAt() + " is recorded in ConfigMap " + wanted.name() + (own ? "" : ", created by " + placement.takenBy())
                + ". To restore it, set snapshotName: " + wanted.name(), List.of());
    }
}
