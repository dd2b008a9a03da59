package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.plan.machine.WorkerSituation;
import java.util.List;
import java.util.Map;

/**
 * What one reconciliation has read about a Kubernetes Node.
 *
 * @param all   the NodeMaintenances of the namespace
 * @param ahead the observation of each pod that waits for its turn, by pod name
 */
public record WorkerObservation(
        WorkerSituation situation,
        List<NodeMaintenance> all,
        List<NodeMaintenance> children,
        Map<String, Observation> ahead) {
    public WorkerObservation with(WorkerSituation other) {
        return new WorkerObservation(other, all, children, ahead);
    }
}
