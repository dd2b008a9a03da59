package dev.redismaintenance.operator.memory;

import dev.redismaintenance.operator.underway.ForeignFailovers;
import dev.redismaintenance.operator.underway.LeftSlots;
import dev.redismaintenance.operator.underway.OthersAtWork;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.ClusterId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What the operator remembers about one cluster. Each component is thread-safe, because the maintenance of a worker
 * observes the cluster concurrently with the cluster's own pass.
 */
public record ClusterMemory(
        ClusterId id,
        PendingFailovers failovers,
        ForeignFailovers foreignFailovers,
        OthersAtWork othersAtWork,
        LeftSlots leftSlots,
        CrashedServers crashedServers,
        ServerAbsenceTimers absences,
        RepairMemory repair) {
    static ClusterMemory empty(ClusterId id, BooleanSupplier holdsLease, Consumer<Boolean> failoverResults) {
        ForeignFailovers foreign = new ForeignFailovers();
        return new ClusterMemory(
                id,
                new PendingFailovers(foreign, failoverResults),
                foreign,
                new OthersAtWork(holdsLease),
                new LeftSlots(),
                new CrashedServers(),
                new ServerAbsenceTimers(),
                new RepairMemory());
    }
}
