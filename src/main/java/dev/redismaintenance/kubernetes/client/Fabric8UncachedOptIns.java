package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.kubernetes.UncachedOptIns;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads which StatefulSets and pods have opted in to automatic maintenance, from the API server and not from a cache.
 *
 * @param served the namespaces that the operator serves; an empty list means all namespaces
 */
public record Fabric8UncachedOptIns(KubernetesClient client, List<String> served) implements UncachedOptIns {
    @Override
    public boolean serves(String namespace) {
        return served.isEmpty() || served.contains(namespace);
    }

    @Override
    public Set<String> statefulSets(String namespace) throws KubernetesException {
        return Set.copyOf(PagedList.list(
                "statefulsets",
                client.apps().statefulSets().inNamespace(namespace),
                Fabric8UncachedOptIns::ifAnnotated));
    }

    @Override
    public List<PodFacts> pods(String namespace, Set<String> sets) throws KubernetesException {
        boolean allServers = isAnnotated(namespace);
        return PagedList.list(
                "pods",
                client.pods().inNamespace(namespace),
                stored -> PodReader.readIfComplete(stored)
                        .filter(pod -> pod.leave().request().isPresent()
                                || pod.reach().automatic()
                                || pod.reach()
                                        .statefulSet()
                                        .filter(sets::contains)
                                        .isPresent()
                                || (allServers && pod.reach().listening().server())));
    }

    @Override
    public List<NodeMaintenance> maintenances(String namespace) throws KubernetesException {
        return PagedList.list(
                "nodemaintenances", client.resources(NodeMaintenance.class).inNamespace(namespace), Optional::of);
    }

    /**
     * Returns whether the namespace has opted in. Returns false if the operator serves only some namespaces, because
     * the operator then has no permission to read Namespaces.
     */
    private boolean isAnnotated(String namespace) throws KubernetesException {
        return served.isEmpty()
                && !PagedList.list(
                                "namespaces",
                                client.namespaces().withField("metadata.name", namespace),
                                Fabric8UncachedOptIns::ifAnnotated)
                        .isEmpty();
    }

    private static Optional<String> ifAnnotated(HasMetadata object) {
        return Optional.of(object.getMetadata())
                .filter(metadata -> AutomaticOptIn.of(metadata.getAnnotations()))
                .map(metadata -> metadata.getName());
    }
}
