package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Step;

/** Is told what the reconciliation does, so that it can update the metrics. */
public interface ReconciliationListener {
    void decided(NodeMaintenance resource, Decision decision);

    /** Receives the status of every full reconciliation, changed or not. */
    default void seen(NodeMaintenance resource, NodeMaintenanceStatus status) {}

    /** Is called when a maintenance is not checked again, and keeps its present status. */
    default void rests(NodeMaintenance resource) {
        seen(resource, resource.getStatus());
    }

    /** Is called when the maintenance has ended, or when another operator process reports on it from now on. */
    default void gone(String namespace, String name) {}

    /** Is called just before the repair of a placement takes this step. */
    default void repairStep(Step step) {}

    /**
     * Is called with true when a requested failover has succeeded. It is called with false when the operator requests a
     * new failover, because the last request has not promoted the replica.
     */
    default void failover(boolean promoted) {}
}
