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
 * Cancels an atomic slot migration of Redis whose source has {@linkplain NodeRow#isLostSourceOf failed or been
 * replaced}. The target would keep waiting for that source. If the source woke up, it would hand over outdated data,
 * and newer writes would be lost. This class acts only while the operator runs no migration for the maintenance.
 */
public final class StaleImportCanceller {
    private StaleImportCanceller() {}

    /**
     * Returns the step that cancels an import of this maintenance's slots from a failed source. The step does not wait
     * for a healthy cluster, because the failed source makes the cluster unhealthy at that very moment.
     */
    public static Optional<Decision> cancel(Situation s, Reason reason) {
        if (s.slots().moving()) {
            return Optional.empty();
        }
        return s.view()
                .reports()
                .flatMap(StaleImportCanceller::staleTasks)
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
     * Returns the server's running slot imports whose source has failed or been replaced. A replica also lists the
     * imports of its primary, so only those into the server itself are returned.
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
