package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;

/**
 * Finds out from Kubernetes objects alone whether the operator has changed anything for a maintenance. This is needed
 * when the Redis cluster cannot be observed, because the status of the maintenance may not show a change.
 */
final class MaintenanceChangeDetector {
    private MaintenanceChangeDetector() {}

    static boolean exist(Kubernetes kubernetes, MaintenanceRequest request) throws KubernetesException {
        String namespace = request.namespace();
        if (request.isOfWorker()) {
            String self = namespace + "/" + request.name();
            String machine = request.spec().getNodeName();
            return !request.parts(MaintenanceRequest.of(kubernetes.maintenances(namespace)))
                            .isEmpty()
                    || kubernetes.cordon(machine).filter(c -> c.heldFor(self)).isPresent();
        }
        return kubernetes.snapshots(namespace).stream()
                .flatMap(s -> s.placement().stream())
                .anyMatch(p -> p.podName().equals(request.pod()));
    }
}
