package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;

/** Was anything changed for a maintenance? Asked where its cluster could not be looked at, and its status may have forgotten it. */
final class Traces {
    private final Kubernetes kubernetes;

    Traces(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    boolean of(NodeMaintenance resource) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        if (Intent.hasNodeName(resource)) {
            String self = namespace + "/" + resource.getMetadata().getName();
            return !Children.of(resource, kubernetes.maintenances(namespace)).isEmpty()
                    || kubernetes
                            .cordon(resource.getSpec().getNodeName())
                            .filter(c -> c.heldFor(self))
                            .isPresent();
        }
        return kubernetes.snapshots(namespace).stream()
                .flatMap(s -> s.placement().stream())
                .anyMatch(p -> p.podName().equals(resource.getSpec().getPodName()));
    }
}
