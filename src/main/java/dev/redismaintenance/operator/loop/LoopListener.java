package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Step;

/** Receives what the loop does, for metrics. */
public interface LoopListener {
    void decided(NodeMaintenance resource, Decision decision);

    /** Receives the status of every full reconciliation, changed or not. */
    default void seen(NodeMaintenance resource, NodeMaintenanceStatus status) {}

    /** The maintenance keeps the status that it has. */
    default void rests(NodeMaintenance resource) {
        seen(resource, resource.getStatus());
    }

    /** The maintenance has ended, or another process reports it. */
    default void gone(String namespace, String name) {}

    /** The repair of a placement is about to take this step. */
    default void repairStep(Step step) {}

    /** A requested failover has happened, or another one is requested because it has not. */
    default void failover(boolean promoted) {}
}
