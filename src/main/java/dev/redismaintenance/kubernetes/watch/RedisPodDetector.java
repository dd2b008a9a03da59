package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.pod.ImmutablePodSpecReader;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.scheduling.SchedulingPredicates;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Objects;

/**
 * Recognises the pods that can matter for a maintenance, from their spec and metadata alone. A Redis pod without any of
 * these signs is still cached by {@link PodCache} once a maintenance asks for it.
 */
final class RedisPodDetector {
    private static final String PREFIX = "redis-maintenance.dev/";

    private RedisPodDetector() {}

    /** Returns whether the pod looks like a server, or has a label, an annotation or the readiness gate of this operator. */
    static boolean recognised(Pod pod) {
        return pod.getSpec().getContainers().stream().anyMatch(RedisPodDetector::namesServer)
                || PodReader.declaresGate(pod)
                || hasOurKey(pod.getMetadata().getLabels())
                || hasOurKey(pod.getMetadata().getAnnotations());
    }

    /**
     * Returns whether the pod has a required anti-affinity against pods with other labels than its own. Such a pod can
     * keep a Redis pod off its worker.
     */
    static boolean avoidsOthers(Pod pod) {
        return SchedulingPredicates.antiAffinity(pod)
                .anyMatch(term -> !Selectors.matches(term.getLabelSelector(), Selectors.labels(pod)));
    }

    /** Returns whether the image, the command or a port suggests Redis or Valkey. */
    private static boolean namesServer(Container container) {
        String image = Objects.requireNonNullElse(container.getImage(), "");
        return ImmutablePodSpecReader.namesProduct(image.substring(image.lastIndexOf('/') + 1), "")
                || ImmutablePodSpecReader.runsServer(container);
    }

    private static boolean hasOurKey(Map<String, String> map) {
        return map != null && map.keySet().stream().anyMatch(key -> key.startsWith(PREFIX));
    }
}
