package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.IdleState;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.underway.NamespaceLease;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The input of one reconciliation.
 *
 * @param all the NodeMaintenances of the namespace
 * @param cluster the one whose lock is held; the maintenance of a worker holds none
 * @param reading what {@code ReadyMonitor} read just before
 */
record Reconciliation(
        NodeMaintenance resource,
        List<NodeMaintenance> all,
        NamespaceMemory namespace,
        ResourceMemory memory,
        Optional<ClusterMemory> cluster,
        IdleState.Reading reading,
        Instant now) {
    String name() {
        return resource.getMetadata().getName();
    }

    NamespaceLease lease() {
        return namespace.lease();
    }
}
