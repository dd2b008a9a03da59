package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.scheduling.NodeFilter;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Recognises from a pod alone that it can matter for a maintenance. {@link PodCache} also keeps servers that show none of these signs. */
final class ServerPods {
    private static final String PREFIX = "redis-maintenance.dev/";
    private static final int CUSTOMARY_PORT = 6379;
    private static final List<String> PRODUCTS = List.of("redis", "valkey");

    private ServerPods() {}

    /** Returns whether the pod looks like a server, or has a label, an annotation or the readiness gate of this operator. */
    static boolean recognised(Pod pod) {
        return pod.getSpec().getContainers().stream().anyMatch(ServerPods::namesServer)
                || PodReader.declaresGate(pod)
                || hasOurKey(pod.getMetadata().getLabels())
                || hasOurKey(pod.getMetadata().getAnnotations());
    }

    /** Returns whether a container has the command or the port of a server. Exporters and consoles have only a similar image. */
    static boolean looksLikeServer(Pod pod) {
        return pod.getSpec().getContainers().stream().anyMatch(ServerPods::runsServer);
    }

    /** Returns whether the pod must not run beside pods unlike itself, which can keep a server's pod off a Kubernetes Node. */
    static boolean avoidsOthers(Pod pod) {
        return NodeFilter.antiAffinity(pod)
                .anyMatch(term -> !Selectors.matches(term.getLabelSelector(), Selectors.labels(pod)));
    }

    /** Of the command, only a server program counts, because the arguments of clients name their server too. */
    private static boolean namesServer(Container container) {
        String image = Objects.requireNonNullElse(container.getImage(), "");
        return namesProduct(image.substring(image.lastIndexOf('/') + 1), "") || runsServer(container);
    }

    private static boolean runsServer(Container container) {
        return Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                        .anyMatch(word -> namesProduct(word, "-server"))
                || container.getPorts().stream()
                        .anyMatch(port -> Objects.equals(port.getContainerPort(), CUSTOMARY_PORT)
                                || namesProduct(port.getName(), ""));
    }

    private static boolean namesProduct(String text, String suffix) {
        return text != null && PRODUCTS.stream().anyMatch(product -> text.contains(product + suffix));
    }

    private static boolean hasOurKey(Map<String, String> map) {
        return map != null && map.keySet().stream().anyMatch(key -> key.startsWith(PREFIX));
    }
}
