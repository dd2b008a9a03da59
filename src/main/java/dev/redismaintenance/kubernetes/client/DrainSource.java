package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.Machines;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.node.RemovalTaints;
import dev.redismaintenance.kubernetes.watch.Informers;
import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the input of automatic maintenance from the informers alone: the opt-in annotations and the Kubernetes Nodes. */
public record DrainSource(Informers informers) {
    /** Returns the pods that have the annotation, by namespace. */
    public Map<String, Set<String>> askingPods() {
        return informers.pods().names(pod -> pod.reach().automatic());
    }

    /** Returns the StatefulSets that have the annotation, by namespace. */
    public Map<String, Set<String>> askingSets() {
        return informers.askingSets();
    }

    /** Returns whether the lists of the namespace are complete. Half a list would end the maintenances of the other half. */
    public boolean knows(String namespace) {
        return informers.watching(Informers.Kind.PODS, namespace)
                && informers.watching(Informers.Kind.STATEFUL_SETS, namespace);
    }

    /** Returns all Kubernetes Nodes, or empty while they are not known. */
    public Optional<List<Machine>> machines() {
        return informers
                .nodes()
                .map(nodes -> nodes.stream().map(DrainSource::machine).toList());
    }

    private static Machine machine(Node node) {
        Map<String, String> notes =
                Optional.ofNullable(node.getMetadata().getAnnotations()).orElse(Map.of());
        return new Machine(
                node.getMetadata().getName(),
                NodeReader.cordoned(node),
                Fabric8Machines.words(notes.get(Machines.CORDONED_FOR)),
                RemovalTaints.of(node),
                Fabric8Machines.words(notes.get(Machines.DECLINED)));
    }
}
