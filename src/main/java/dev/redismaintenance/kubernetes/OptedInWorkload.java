package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The pods of one controller that have opted in to automatic maintenance.
 *
 * @param annotatedUid the UID of the StatefulSet of this name that has, or last had, the annotation
 * @param inherited    the present StatefulSet is a later one, and lacks the annotation
 * @param connection   the StatefulSet's annotation for that, whose change calls for a new check
 * @param pods         sorted by name
 * @param placement    the value of that annotation on the workload, its pods or its namespace
 */
public record OptedInWorkload(
        String name,
        Optional<String> annotatedUid,
        boolean inherited,
        Optional<String> connection,
        List<PodFacts> pods,
        Optional<String> placement) {

    public OptedInWorkload(
            String name,
            Optional<String> annotatedUid,
            boolean inherited,
            Optional<String> connection,
            List<PodFacts> pods) {
        this(name, annotatedUid, inherited, connection, pods, Optional.empty());
    }

    public OptedInWorkload {
        pods = List.copyOf(pods);
    }

    /** Returns the name of the pod's controller. A pod without one belongs to the StatefulSet that would adopt it. */
    public static String nameOf(PodFacts pod) {
        return pod.reach()
                .controller()
                .map(Reach.Controller::name)
                .orElseGet(() -> pod.name().replaceFirst("-[0-9]+$", ""));
    }

    /** Returns whether only the annotation of the namespace has selected the pods. */
    public boolean onlyByNamespace() {
        return annotatedUid.isEmpty()
                && pods.stream().noneMatch(pod -> pod.reach().automatic());
    }

    /**
     * Returns the pods at which the search for a cluster begins. They are of one workload, because the others may have left the cluster.
     * A seed may get its password, which the annotation ignore forbids unless the workload itself has opted in.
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
