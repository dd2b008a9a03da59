package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.machine.WorkerSituation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one reconciliation has read about a worker.
 *
 * @param all the NodeMaintenances of the namespace
 * @param ahead the observation of each pod that has no NodeMaintenance of its own yet, by pod name
 * @param waiting the last known roles of such pods. They are used for the pods that were not observed, because another
 *     pod of their cluster is still going into maintenance
 */
public record WorkerObservation(
        WorkerSituation situation,
        List<NodeMaintenance> all,
        List<NodeMaintenance> children,
        Map<String, Observation> ahead,
        List<Position> waiting) {
    public WorkerObservation with(WorkerSituation other) {
        return new WorkerObservation(other, all, children, ahead, waiting);
    }

    /** Returns the role of a pod that has no NodeMaintenance yet. */
    public Optional<Position> positionOf(String pod) {
        return ahead.containsKey(pod)
                ? ahead.get(pod).situation().target().map(Member::position)
                : waiting.stream()
                        .filter(position -> position.podName().equals(pod))
                        .findFirst();
    }
}
