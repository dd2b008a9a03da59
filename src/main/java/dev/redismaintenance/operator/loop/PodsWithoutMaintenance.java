package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import java.util.List;

/**
 * Finds the pods of a worker that were asked to stop, but get no NodeMaintenance of their own for now. That happens if
 * the worker's maintenance is stalled, or if the pods are not nodes of a Redis cluster. The reconciliation of each
 * pod's cluster still decides whether the pod is released, as for any other pod.
 */
final class PodsWithoutMaintenance {

    private PodsWithoutMaintenance() {}

    static List<String> of(Kubernetes kubernetes, MaintenanceRequest worker, List<MaintenanceRequest> all)
            throws KubernetesException {
        if (!worker.isOfWorker() || !worker.holds()) {
            return List.of();
        }
        return kubernetes.pods(worker.namespace()).stream()
                .filter(pod -> pod.kubernetesNode().equals(worker.worker()))
                .filter(pod -> pod.mark().isEmpty()
                        && !pod.terminating()
                        && pod.leave().request().isPresent())
                .filter(pod -> pod.leave().released() || (!pod.leave().drainable() && isLeftOut(worker, pod.name())))
                .map(PodFacts::name)
                .filter(pod -> all.stream()
                        .noneMatch(part -> part.isPartOf(worker) && part.pod().equals(pod)))
                .toList();
    }

    private static boolean isLeftOut(MaintenanceRequest worker, String pod) {
        return worker.stage().stalled()
                || (worker.isAnswered() && !worker.progress().pending().contains(pod));
    }
}
