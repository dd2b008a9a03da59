package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.PrintableText;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.MaintenanceStage;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates the automatic NodeMaintenances of a namespace. Each is created with its finalizer, which saves the write with
 * which the operator SDK would add it.
 */
record AutomaticMaintenanceCreator(Kubernetes kubernetes, String namespace) {

    /**
     * Creates the NodeMaintenance for a worker that is being drained. Evicting the pods is left to the drain tool, such
     * as kubectl. The operator evicts a pod itself only if that is the only way to get a copy of its shard onto another
     * worker.
     */
    void createForWorker(String worker, String why, boolean webhook, boolean deadline) throws KubernetesException {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(worker);
        spec.setReason(PrintableText.of(why));
        create(
                worker,
                spec,
                Optional.of(StopRequest.Kind.Drain).filter(kind -> webhook),
                deadline ? Map.of(AutomaticMaintenance.DEADLINE, "true") : Map.of());
    }

    void createForPod(PodFacts pod, StopRequest.Kind kind, Map<String, String> annotations) throws KubernetesException {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setPodName(pod.name());
        spec.setReason(PrintableText.of(why(pod, kind)));
        create(pod.name(), spec, Optional.of(kind), annotations);
    }

    static String why(PodFacts pod, StopRequest.Kind kind) {
        String controller = "the StatefulSet " + pod.reach().statefulSet().orElse("");
        return switch (kind) {
            case Drain -> "worker " + pod.kubernetesNode().orElse("") + " is being drained";
            case Eviction -> "pod " + pod.name() + " is to be evicted";
            case Update -> controller + " updates pod " + pod.name();
            case Deletion -> "pod " + pod.name() + " is to be deleted";
            case Resize -> "a resize or a new image restarts the server of pod " + pod.name();
            case ScaleDown -> controller + " scales pod " + pod.name() + " away";
        };
    }

    private void create(
            String target, NodeMaintenanceSpec spec, Optional<StopRequest.Kind> kind, Map<String, String> annotations)
            throws KubernetesException {
        NodeMaintenance m = new NodeMaintenance();
        m.setSpec(spec);
        m.setMetadata(new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName(freeName(target))
                .withLabels(AutomaticMaintenance.labels(kind))
                .addToAnnotations(annotations)
                .withFinalizers(Children.FINALIZER)
                .build());
        kubernetes.createMaintenance(m);
    }

    /**
     * Chooses the name of a new NodeMaintenance: the name of its worker or pod, with a suffix if that name is taken.
     *
     * <p>If the worker already has an automatic maintenance that is not ending, its name is reused on purpose, so that
     * the API server rejects the duplicate. Duplicates are possible during an upgrade, because earlier versions of the
     * operator create maintenances without locking the namespace.
     */
    private String freeName(String wanted) throws KubernetesException {
        Set<String> names = kubernetes.maintenances(namespace).stream()
                .filter(m -> !(AutomaticMaintenance.is(m)
                        && !m.isMarkedForDeletion()
                        && ProgressReader.of(m) != MaintenanceStage.RETURN_STALLED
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
