package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.MaintenanceStage;
import java.util.Optional;

/**
 * One of the cluster nodes on a worker that goes into maintenance as a whole.
 *
 * @param stage   how far its own NodeMaintenance is
 * @param ending  that NodeMaintenance is being deleted
 * @param told    that NodeMaintenance says what the request says now
 * @param reason  why it is stalled, or why its eviction waits
 * @param message that of its condition Ready, to be quoted
 * @param moves   it is to serve on another worker
 * @param away    it has run on another worker as an ordinary node
 * @param visits  it came here from another worker in maintenance, which is its home
 * @param seat    where the pod is now; empty if there is none
 */
public record WorkerPod(
        String pod,
        MaintenanceStage stage,
        boolean ending,
        boolean told,
        Optional<Reason> reason,
        String message,
        boolean moves, boolean away, boolean visits, Optional<PodLocation> seat) {

    public static WorkerPod ahead(String pod) {
        return new WorkerPod(pod, MaintenanceStage.PENDING, false, true, Optional.empty(), "", false, false, false, Optional.empty());
    }

    /** Returns whether the pod has left the worker. Whatever is done to it then keeps nobody from servicing that worker. */
    public boolean hasLeft(String worker) {
        return begun()
                && !moves
                && seat.flatMap(PodLocation::machine).filter(worker::equals).isEmpty();
    }

    boolean awaitsBudget() {
        return reason.equals(Optional.of(Reason.BudgetRefuses));
    }

    public boolean begun() {
        return stage != MaintenanceStage.PENDING;
    }

    /** Returns whether a person has set its NodeMaintenance to Off. */
    public boolean switchedOff() {
        return !ending && stage.returns();
    }

    /** Returns whether further pods of its cluster wait for it. One that waits for a copy has chosen its spare, and lets them go. */
    public boolean holdsUpCluster(String worker) {
        return begun() && (moves || (!hasLeft(worker) && !stage.servesNothing() && stage != MaintenanceStage.COPYING));
    }
}
