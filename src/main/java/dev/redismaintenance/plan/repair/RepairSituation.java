package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.RepairRecord;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Everything that the next step of a repair is decided from.
 *
 * @param cluster has no target node and no snapshot
 * @param manager the resource of another operator, which decides by the name of a pod which shard it has
 * @param busy the maintenance, request or update that concerns the cluster, as a clause
 * @param rested for how long the cluster has been as it is, apart from the repair's own steps
 */
public record RepairSituation(
        Situation cluster,
        PlacementMode mode,
        RepairRecord record,
        Optional<String> manager,
        Optional<String> busy,
        Duration rested,
        Instant now) {

    public ClusterView view() {
        return cluster.view();
    }

    /** Returns a copy with what a process remembers. */
    public RepairSituation with(Situation remembered, Duration rest) {
        return new RepairSituation(remembered, mode, record, manager, busy, rest, now);
    }

    /** Returns the record without the attempts that no longer count. */
    public RepairRecord currentRecord() {
        return mode == PlacementMode.KEEP ? RepairRecord.NONE.with(record.change()) : record.withoutOldAttempts(now);
    }

    boolean mayCopy() {
        return mode == PlacementMode.REPAIR && manager.isEmpty();
    }
}
