package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.plan.Decision;

/** Is told what the loop does, for metrics. */
public interface LoopListener {
    void decided(NodeMaintenance resource, Decision decision);

    /** At every turn, also where nothing has changed. */
    default void seen(NodeMaintenance resource, NodeMaintenanceStatus status) {}

    /** Nothing is left of the resource, or nothing was ever done for it, or another process tells of it. */
    default void gone(String namespace, String name) {}

    /** A failover that was asked for has shown, or another one is asked for since it has not. */
    default void failover(boolean promoted) {}
}
