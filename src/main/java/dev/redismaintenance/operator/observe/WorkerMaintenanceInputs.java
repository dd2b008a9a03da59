package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The inputs for one observation of a worker that is going into maintenance.
 *
 * @param resource the request for the worker
 * @param all all requests of the namespace
 */
record WorkerMaintenanceInputs(
        MaintenanceRequest resource, List<MaintenanceRequest> all, EvictionPolicy evicting, Instant now) {
    String namespace() {
        return resource.namespace();
    }

    boolean isHere(PodFacts pod) {
        return pod.kubernetesNode().equals(Optional.of(resource.spec().getNodeName()));
    }
}
