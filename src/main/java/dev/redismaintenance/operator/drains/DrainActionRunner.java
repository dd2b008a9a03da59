package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.machine.DrainAction;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Carries out one {@link DrainAction} in a namespace, such as the start or the end of an automatic maintenance.
 *
 * @param webhook whether the webhook receives the requests of the namespace
 */
record DrainActionRunner(Kubernetes kubernetes, String namespace, boolean webhook, DrainMemory known) {
    void run(DrainAction action) throws KubernetesException {
        switch (action) {
            case DrainAction.Begin begin -> begin(begin);
            case DrainAction.End end -> end(end);
            case DrainAction.EndWithoutRestore end -> endWithoutRestore(end);
            case DrainAction.Forget forget -> kubernetes.noteDeclined(forget.machine(), namespace, false);
            case DrainAction.Withdraw withdraw -> withdraw(withdraw.pod());
        }
    }

    private void begin(DrainAction.Begin begin) throws KubernetesException {
        AutomaticMaintenanceCreator maintenances = new AutomaticMaintenanceCreator(kubernetes, namespace);
        String name = begin.target().name();
        if (begin.target() instanceof DrainTarget.Worker) {
            maintenances.createForWorker(name, begin.why(), webhook, begin.deadline());
            return;
        }
        // Read the pod again, because a drain of its whole worker may have tried to evict it since it was cached.
        // Create no maintenance for the single pod in that case: one that is labelled as a drain would never be ended.
        Optional<PodFacts> pod = pod(name);
        Optional<StopRequest.Kind> kind = pod.flatMap(found -> found.leave().request())
                .map(StopRequest::kind)
                .filter(last -> last == StopRequest.Kind.Eviction || last == StopRequest.Kind.Update);
        if (kind.isPresent()) {
            maintenances.createForPod(
                    pod.get(),
                    kind.get(),
                    Map.of(AutomaticMaintenance.POD_UID, pod.get().uid()));
        }
    }

    private void end(DrainAction.End end) throws KubernetesException {
        NodeMaintenance m = maintenance(end.maintenance());
        if (end.stay() && MaintenanceIntent.hasNodeName(m)) {
            m.getSpec().setEvictPods(EvictPods.Never);
            kubernetes.changeMaintenance(m);
        }
        delete(m, end.why());
        if (end.fruitless()) {
            known.fruitlessTurns().merge(MaintenanceRequest.of(m).target(), 1, Integer::sum);
        }
    }

    private void endWithoutRestore(DrainAction.EndWithoutRestore end) throws KubernetesException {
        NodeMaintenance m = maintenance(end.maintenance());
        m.getSpec().setSkipShardsRestore(true);
        kubernetes.changeMaintenance(m);
        delete(m, end.why());
    }

    private void delete(NodeMaintenance m, String why) throws KubernetesException {
        kubernetes.annotateMaintenance(m, AutomaticMaintenance.ENDED, why);
        kubernetes.deleteMaintenance(m);
    }

    private NodeMaintenance maintenance(String name) throws KubernetesException {
        return kubernetes.maintenances(namespace).stream()
                .filter(one -> one.getMetadata().getName().equals(name))
                .findFirst()
                .map(Serialization::clone)
                .orElseThrow(
                        () -> new KubernetesException("NodeMaintenance " + name + " no longer exists", false, null));
    }

    private void withdraw(String name) throws KubernetesException {
        Optional<PodFacts> pod = pod(name);
        if (pod.isPresent()) {
            kubernetes.recordStopRequest(namespace, pod.get(), Optional.empty());
        }
    }

    private Optional<PodFacts> pod(String name) throws KubernetesException {
        return kubernetes.pods(namespace, PodQuery.fresh(List.of(name))).stream()
                .filter(pod -> pod.name().equals(name))
                .findFirst();
    }
}
