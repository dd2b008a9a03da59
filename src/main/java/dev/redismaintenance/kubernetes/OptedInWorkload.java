package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The pods of one controller that have opted in to automatic maintenance.
 *
 * @param annotatedUid the UID of the StatefulSet of this name that has, or last had, the opt-in annotation
 * @param inherited whether the StatefulSet was recreated without the annotation, and keeps the opt-in of its
 *     predecessor
 * @param connection the StatefulSet's annotation with the connection settings. A change of it triggers a new check
 * @param pods sorted by name
 * @param placement the value of the placement annotation on the StatefulSet, its pods or its namespace, or else
 *     its last value
 * @param removed the names of the annotations that were removed, and still count
 */
public record OptedInWorkload(
        String name,
        Optional<String> annotatedUid,
        boolean inherited,
        Optional<String> connection,
        List<PodFacts> pods,
        Optional<String> placement,
        List<String> removed) {

    public OptedInWorkload(
            String name,
            Optional<String> annotatedUid,
            boolean inherited,
            Optional<String> connection,
            List<PodFacts> pods) {
        this(name, annotatedUid, inherited, connection, pods, Optional.empty(), List.of());
    }

    public OptedInWorkload {
        pods = List.copyOf(pods);
        removed = List.copyOf(removed);
    }

    /** Returns what the ProtectedCluster records, so that the opt-in outlasts its annotations. */
    public ProtectedClusterStatus.Workload record() {
        return new ProtectedClusterStatus.Workload(
                name,
                annotatedUid.orElse(null),
                inherited ? true : null,
                placement
                        .flatMap(PlacementMode::of)
                        .filter(mode -> mode != PlacementMode.KEEP)
                        .map(PlacementMode::text)
                        .orElse(null));
    }

    /**
     * Returns the name of the pod's controller. For a pod without a controller, returns the name of the StatefulSet
     * that would adopt the pod.
     */
    public static String nameOf(PodFacts pod) {
        return pod.reach()
                .controller()
                .map(Reach.Controller::name)
                .orElseGet(() -> pod.name().replaceFirst("-[0-9]+$", ""));
    }

    /** Returns whether the pods have opted in only through their Namespace, and not by an annotation of their own. */
    public boolean onlyByNamespace() {
        return annotatedUid.isEmpty()
                && pods.stream().noneMatch(pod -> pod.reach().automatic());
    }

    /**
     * Returns the pods that the operator contacts first to discover the Redis cluster. All of them are from one
     * workload, because the pods of the other workloads might no longer be members of that cluster.
     *
     * <p>These pods can receive the Redis password. So if only the Namespace has opted in, pods with the annotation
     * {@code redis-maintenance.dev/ignore} are left out.
     */
    public static List<PodFacts> seedsOf(List<OptedInWorkload> workloads) {
        return workloads.stream()
                .map(workload -> workload.pods().stream()
                        .filter(pod -> !(pod.reach().ignored() && workload.onlyByNamespace()))
                        .toList())
                .max(Comparator.comparing(pods -> pods.stream().anyMatch(PodFacts::ready)))
                .orElse(List.of());
    }
}
