package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.resource.CascadingDeletion;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a pass has read from the caches at its start.
 *
 * @param listed the NodeMaintenances of the namespace
 * @param all the same without the changes of the garbage collector
 * @param requests what those ask for
 * @param leased this process held the Lease, so no other one has written what the caches lack
 */
record Pass(
        NamespaceMemory namespace,
        List<NodeMaintenance> listed,
        List<NodeMaintenance> all,
        List<MaintenanceRequest> requests,
        boolean leased,
        Instant now) {
    static Pass begin(Kubernetes kubernetes, NamespaceMemory namespace, Instant now) throws KubernetesException {
        boolean leased = namespace.lease().holds();
        List<NodeMaintenance> listed = kubernetes.maintenances(namespace.name());
        List<NodeMaintenance> all = CascadingDeletion.ignoredIn(listed);
        return new Pass(namespace, listed, all, MaintenanceRequest.of(all), leased, now);
    }

    Optional<NodeMaintenance> find(String name) {
        return all.stream().filter(m -> m.getMetadata().getName().equals(name)).findFirst();
    }

    /** Returns whether the cache may have lacked a write of another process, and really did. */
    boolean missedMaintenance(Kubernetes kubernetes) throws KubernetesException {
        return !leased
                && kubernetes.refreshMaintenances(namespace.name())
                && !listed.equals(kubernetes.maintenances(namespace.name()));
    }
}
