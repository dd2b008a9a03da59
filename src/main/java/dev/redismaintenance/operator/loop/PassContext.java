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
 * Holds what a reconciliation pass has read from the caches at its start.
 *
 * @param listed the NodeMaintenances of the namespace, as the cache has them
 * @param all the listed NodeMaintenances, as if the garbage collector had neither deleted nor orphaned any of them
 *     ({@link CascadingDeletion})
 * @param requests one request for each NodeMaintenance in {@code all}
 * @param leased whether this process held the Lease at the start. If so, the caches lack no write of another operator
 *     process
 */
record PassContext(
        NamespaceMemory namespace,
        List<NodeMaintenance> listed,
        List<NodeMaintenance> all,
        List<MaintenanceRequest> requests,
        boolean leased,
        Instant now) {
    static PassContext begin(Kubernetes kubernetes, NamespaceMemory namespace, Instant now) throws KubernetesException {
        boolean leased = namespace.lease().holds();
        List<NodeMaintenance> listed = kubernetes.maintenances(namespace.name());
        List<NodeMaintenance> all = CascadingDeletion.ignoredIn(listed);
        return new PassContext(namespace, listed, all, MaintenanceRequest.of(all), leased, now);
    }

    Optional<NodeMaintenance> find(String name) {
        return all.stream().filter(m -> m.getMetadata().getName().equals(name)).findFirst();
    }

    /**
     * Returns whether this reconciliation has worked with an outdated list of NodeMaintenances. The API server is not
     * asked if this operator pod held the namespace's Lease from the start, because no other one can have written then.
     */
    boolean missedMaintenance(Kubernetes kubernetes) throws KubernetesException {
        return !leased
                && kubernetes.refreshMaintenances(namespace.name())
                && !listed.equals(kubernetes.maintenances(namespace.name()));
    }
}
