package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;

/** Asks Kubernetes whether anything was changed for a maintenance whose cluster cannot be observed. Its status may not show that. */
final class StoredChanges {
    private StoredChanges() {}

    static boolean exist(Kubernetes kubernetes, NodeMaintenance resource) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        if (Intent.hasNodeName(resource)) {
            String self = namespace + "/" + resource.getMetadata().getName();
            String machine = resource.getSpec().getNodeName();
            return !Children.of(resource, kubernetes.maintenances(namespace)).isEmpty()
                    || kubernetes.cordon(machine).filter(c -> c.heldFor(self)).isPresent();
        }
        return kubernetes.snapshots(namespace).stream()
                .flatMap(s -> s.placement().stream())
                .anyMatch(p -> p.podName().equals(resource.getSpec().getPodName()));
    }
}
