package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The NodeMaintenance of one deletion, resize or scale-down, which need not exist yet.
 *
 * @param asked the request that the webhook is answering
 * @param all the requests of the namespace
 */
record DeletionMaintenance(
        Kubernetes kubernetes,
        String namespace,
        PodFacts pod,
        DeletionRequest asked,
        List<MaintenanceRequest> all,
        Optional<Stored> stored) {

    record Stored(MaintenanceRequest request, NodeMaintenance resource) {}

    static DeletionMaintenance find(Kubernetes kubernetes, String namespace, PodFacts pod, DeletionRequest asked)
            throws KubernetesException {
        List<NodeMaintenance> resources = kubernetes.maintenances(namespace);
        List<MaintenanceRequest> all = MaintenanceRequest.of(resources);
        Optional<Stored> stored = all.stream()
                .filter(m -> m.wants()
                        && m.deletion()
                                .filter(deletion -> deletion.kind() == asked.kind()
                                        && deletion.phase(Optional.of(pod), asked.at())
                                                == PendingDeletion.Phase.WAITING)
                                .isPresent())
                .max(MaintenanceRequest.OLDEST_FIRST)
                .map(m -> new Stored(m, resources.get(all.indexOf(m))));
        return new DeletionMaintenance(kubernetes, namespace, pod, asked, all, stored);
    }

    boolean exists() {
        return stored.isPresent();
    }

    MaintenanceRequest request() {
        return stored.map(Stored::request).orElseGet(() -> MaintenanceRequest.deletionOf(namespace, pod, asked));
    }

    boolean isStarting() {
        return exists() && !request().hasBegun() && !request().stage().stalled();
    }

    /** Returns whether the maintenance cannot do its work. A person's Lease only postpones it. */
    boolean hasFailed() {
        return request().stage().stalled() && !request().isStalledBy(Reason.WaitingForLease);
    }

    /** Returns what the maintenance is waiting for, as a clause that follows "because", with the next step. */
    String progress() {
        return stored.map(found -> PodHoldMessage.of(pod.name(), found.resource(), false))
                .orElseGet(() -> PodHoldMessage.starting(namespace));
    }

    /** Returns why the maintenance has failed, as a clause that follows "because". */
    String failure() {
        return MessageText.cause(progress());
    }

    /** Creates the maintenance, or notes that its request is still wanted. */
    void keep() throws KubernetesException {
        if (stored.isEmpty()) {
            new AutomaticMaintenanceCreator(kubernetes, namespace).createForPod(pod, asked.kind(), asked.annotations());
            return;
        }
        for (Map.Entry<String, String> change :
                request().deletion().orElseThrow().changesFor(asked).entrySet()) {
            kubernetes.annotateMaintenance(stored.get().resource(), change.getKey(), change.getValue());
        }
    }
}
