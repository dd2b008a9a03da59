package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Holds everything from which the next step of a repair is decided.
 *
 * @param cluster the state of the whole cluster. Its fields about a pod in maintenance are empty
 * @param manager the resource of another operator that manages the cluster. That operator assigns each pod to a shard
 *     by the pod's name, so replicas must not change their shards
 * @param busy the maintenance, stop request or update that concerns the cluster now, as a clause for a message
 * @param rested how long the cluster has been unchanged, apart from the repair's own steps
 */
public record RepairSituation(
        Situation cluster,
        PlacementMode mode,
        PlacementRepairProgress record,
        Optional<String> manager,
        Optional<String> busy,
        Duration rested,
        Instant now) {

    public ClusterView view() {
        return cluster.view();
    }

    /** Returns a copy with the facts that the operator process remembers from earlier observations. */
    public RepairSituation with(Situation remembered, Duration rest) {
        return new RepairSituation(remembered, mode, record, manager, busy, rest, now);
    }

    /**
     * Returns the repair's stored progress without the attempts that are too old to limit a retry. With
     * {@code placement=keep} all attempts are dropped, which lets a person restart a repair that has given up.
     */
    public PlacementRepairProgress currentRecord() {
        return mode == PlacementMode.KEEP
                ? PlacementRepairProgress.NONE.with(record.change())
                : record.withoutOldAttempts(now);
    }

    boolean mayCopy() {
        return mode == PlacementMode.REPAIR && manager.isEmpty();
    }
}
