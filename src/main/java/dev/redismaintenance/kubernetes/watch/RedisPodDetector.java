package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.scheduling.SchedulingPredicates;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Recognises the pods that can matter for a maintenance, from their spec and metadata alone. A Redis pod without any of
 * these signs is still cached by {@link PodCache} once a maintenance asks for it.
 */
final class RedisPodDetector {
    private static final String PREFIX = "redis-maintenance.dev/";
    private static final int CUSTOMARY_PORT = 6379;
    private static final List<String> PRODUCTS = List.of("redis", "valkey");

    private RedisPodDetector() {}

    /** Returns whether the pod looks like a server, or has a label, an annotation or the readiness gate of this operator. */
    static boolean recognised(Pod pod) {
        return pod.getSpec().getContainers().stream().anyMatch(RedisPodDetector::namesServer)
                || PodReader.declaresGate(pod)
                || hasOurKey(pod.getMetadata().getLabels())
                || hasOurKey(pod.getMetadata().getAnnotations());
    }

    /**
     * Returns whether a container has the command or the port of a Redis server. The image does not count here, because
     * the images of exporters and consoles have similar names.
     */
    static boolean looksLikeServer(Pod pod) {
        return pod.getSpec().getContainers().stream().anyMatch(RedisPodDetector::runsServer);
    }

    /**
     * Returns whether the pod has a required anti-affinity against pods with other labels than its own. Such a pod can
     * keep a Redis pod off its worker.
     */
    static boolean avoidsOthers(Pod pod) {
        return SchedulingPredicates.antiAffinity(pod)
                .anyMatch(term -> !Selectors.matches(term.getLabelSelector(), Selectors.labels(pod)));
    }

    /**
     * Returns whether the image, the command or a port suggests Redis or Valkey. In the command, only "redis-server"
     * and "valkey-server" count, because the arguments of clients often contain "redis" too.
     */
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
