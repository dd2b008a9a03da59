package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.underway.NamespaceLease;
import java.time.Instant;
import java.util.List;

/**
 * Holds one NodeMaintenance during one reconciliation pass, with its parsed request and what this process remembers
 * about it.
 */
record MaintenanceInPass(
        PassContext pass, NodeMaintenance resource, MaintenanceRequest request, ResourceMemory memory) {
    static MaintenanceInPass of(PassContext pass, NodeMaintenance resource) {
        ResourceMemory memory = pass.namespace().of(resource);
        NodeMaintenance effective = memory.namespaceDeletion().skipRestoreIfEnding(resource);
        return new MaintenanceInPass(pass, effective, MaintenanceRequest.of(effective, pass.all()), memory);
    }

    String name() {
        return resource.getMetadata().getName();
    }

    /** Returns the NodeMaintenances of the namespace. */
    List<NodeMaintenance> all() {
        return pass.all();
    }

    NamespaceMemory namespace() {
        return pass.namespace();
    }

    NamespaceLease lease() {
        return namespace().lease();
    }

    Instant now() {
        return pass.now();
    }
}
