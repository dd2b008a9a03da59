package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Cancels an import task of Redis's atomic slot migration whose {@linkplain NodeRow#isLostSourceOf source is lost}, if
 * no running migration of this operator process is watching that task.
 */
public final class StaleImport {
    private StaleImport() {}

    /**
     * Returns the step that cancels such a task of this maintenance. The step skips the safety checks, because the
     * failed source makes the cluster unhealthy at that very moment.
     */
    public static Optional<Decision> cancel(Situation s, Reason reason) {
        if (s.slots().moving()) {
            return Optional.empty();
        }
        return s.view()
                .reports()
                .flatMap(StaleImport::staleTasks)
                .filter(task -> task.slots().minus(s.ours()).isEmpty())
                .findFirst()
                .map(task -> Decisions.act(
                        new Step.StopSlots(Set.of(task.target())),
                        reason,
                        "cancelling the migration of the slots " + task.slots() + " to "
                                + s.view().nameOf(task.target()) + ", because its source "
                                + s.view().nameOf(task.source()) + " has failed"));
    }

    /**
     * Returns only the tasks of which the reporting node is the target, because the replicas of a target list its tasks
     * too.
     */
    private static Stream<SlotJob> staleTasks(NodeReport report) {
        return report.jobs().stream()
                .filter(task -> report.way() == MoveWay.ATOMIC_FROM_TARGET
                        && task.active()
                        && task.target().equals(report.id()))
                .filter(task -> report.row(task.source())
                        .filter(row -> row.isLostSourceOf(task))
                        .isPresent());
    }
}
