package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the pod of a Redis client by its IP address. This class asks the API server, because the informers keep only
 * the pods of Redis servers.
 */
final class ClientPodFinder {
    private static final Set<String> ENDED = Set.of("Succeeded", "Failed");
    /** The address is validated, because it comes from a Redis server and becomes part of a field selector. */
    private static final Pattern IP = Pattern.compile("[0-9a-fA-F:.]+");

    private ClientPodFinder() {}

    /** @param namespaces the namespaces to search, in this order; an empty list means all namespaces */
    static Optional<ClientPod> find(KubernetesClient client, List<String> namespaces, String ip)
            throws KubernetesException {
        if (!IP.matcher(ip).matches()) {
            return Optional.empty();
        }
        // With resourceVersion 0, the API server answers from its cache instead of reading every pod from etcd.
        ListOptions options = new ListOptionsBuilder().withResourceVersion("0").build();
        var pods = client.pods();
        for (String namespace : namespaces.isEmpty() ? List.of("") : namespaces) {
            var scope = namespace.isEmpty() ? pods.inAnyNamespace() : pods.inNamespace(namespace);
            Optional<ClientPod> found =
                    ApiCalls.call(
                                    "list",
                                    "pods",
                                    () -> scope.withField("status.podIP", ip).list(options))
                            .getItems()
                            .stream()
                            .filter(ClientPodFinder::ownsAddress)
                            .findFirst()
                            .map(ClientPodFinder::describe);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static boolean ownsAddress(Pod pod) {
        return !Boolean.TRUE.equals(pod.getSpec().getHostNetwork())
                && !ENDED.contains(String.valueOf(pod.getStatus().getPhase()));
    }

    private static ClientPod describe(Pod pod) {
        return new ClientPod(
                pod.getMetadata().getNamespace(),
                pod.getMetadata().getName(),
                PodReader.controller(pod).map(Object::toString));
    }
}
