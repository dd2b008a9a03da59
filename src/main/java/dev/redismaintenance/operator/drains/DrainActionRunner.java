package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.machine.DrainAction;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Carries out one {@link DrainAction} in a namespace.
 *
 *
 * @param webhook whether the webhook sees the namespace
 */
record DrainActionRunner(Kubernetes kubernetes, String namespace, boolean webhook, DrainMemory known) {
    void run(DrainAction action) throws KubernetesException {
        if (action instanceof DrainAction.Begin begin) {
            begin(begin);
        } else if (action instanceof DrainAction.End end) {
            end(end);
        } else if (action instanceof DrainAction.EndWithoutRestore end) {
            endWithoutRestore(end);
        } else if (action instanceof DrainAction.Forget forget) {
            kubernetes.noteDeclined(forget.machine(), namespace, false);
        } else if (action instanceof DrainAction.Withdraw withdraw) {
            withdraw(withdraw.pod());
        } else {
            throw new IllegalStateException("no way to carry out " + action);
        }
    }

    /** The drain evicts the pods. The maintenance evicts one only if its shard cannot leave otherwise. */
    private void begin(DrainAction.Begin begin) throws KubernetesException {
        NodeMaintenance m = new NodeMaintenance();
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setReason(begin.why());
        ObjectMetaBuilder metadata = new ObjectMetaBuilder().withNamespace(namespace);
        String name = begin.target().name();
        if (begin.target() instanceof DrainTarget.Worker) {
            m.getSpec().setNodeName(name);
            metadata.withName(freeName(name))
                    .withLabels(Automatic.labels(
                            Optional.of(LeaveRequest.Kind.Drain).filter(kind -> webhook)))
                    .addToAnnotations(begin.deadline() ? Map.of(Automatic.DEADLINE, "true") : Map.of());
        } else {
            // a drain may have asked since the pod was cached, and nothing would end the maintenance of a single pod
            // with its label
            Optional<PodFacts> pod = pod(name)
                    .filter(found -> found.leave()
                            .request()
                            .filter(last -> last.kind() != LeaveRequest.Kind.Drain)
                            .isPresent());
            if (pod.isEmpty()) {
                return;
            }
            m.getSpec().setPodName(name);
            metadata.withName(freeName(name))
                    .withLabels(Automatic.labels(pod.get().leave().request().map(LeaveRequest::kind)))
                    .addToAnnotations(Automatic.POD_UID, pod.get().uid());
        }
        m.setMetadata(metadata.build());
        kubernetes.createMaintenance(m);
    }

    private void end(DrainAction.End end) throws KubernetesException {
        NodeMaintenance m = maintenance(end.maintenance());
        if (end.stay() && Intent.hasNodeName(m)) {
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
        kubernetes.annotateMaintenance(m, Automatic.ENDED, why);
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
            kubernetes.recordLeaveRequest(namespace, pod.get(), Optional.empty());
        }
    }

    private Optional<PodFacts> pod(String name) throws KubernetesException {
        return kubernetes.pods(namespace, PodQuery.fresh(List.of(name))).stream()
                .filter(pod -> pod.name().equals(name))
                .findFirst();
    }

    /**
     * Returns the name of the Node or pod, unless another maintenance has it. The name of an automatic one for this Node counts as free
     * unless that is ending, so that the API server refuses a second one during an upgrade from a version that creates them without the
     * Lease.
     */
    private String freeName(String wanted) throws KubernetesException {
        Set<String> names = kubernetes.maintenances(namespace).stream()
                .filter(m -> !(Automatic.is(m)
                        && !m.isMarkedForDeletion()
                        && ProgressReader.of(m) != Stage.RETURN_STALLED
                        && wanted.equals(m.getSpec().getNodeName())))
                .map(m -> m.getMetadata().getName())
                .collect(Collectors.toSet());
        Stream<String> numbered = IntStream.iterate(2, i -> i + 1).mapToObj(i -> wanted + "-automatic-" + i);
        return Stream.concat(Stream.of(wanted, wanted + "-automatic"), numbered)
                .filter(name -> !names.contains(name))
                .findFirst()
                .orElseThrow();
    }
}
