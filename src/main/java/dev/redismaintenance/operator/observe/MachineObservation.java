package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.plan.machine.MachineSituation;
import java.util.List;
import java.util.Map;

/**
 * One look at a Kubernetes Node.
 *
 * @param all   NodeMaintenances of the namespace
 * @param ahead by pod, the look at each whose turn has not come
 */
public record MachineObservation(
        MachineSituation situation,
        List<NodeMaintenance> all,
        List<NodeMaintenance> children,
        Map<String, Ahead.Look> ahead) {
    public MachineObservation with(MachineSituation other) {
        return new MachineObservation(other, all, children, ahead);
    }
}
