package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The input for the placement repair of one cluster: what its annotations ask for, and the stored progress.
 *
 * @param workloads the workloads of the cluster that have opted in
 * @param seeds the pods that the operator contacts first to discover the cluster
 */
public record PlacementRepairRequest(
        StoredProtectedCluster report, List<OptedInWorkload> workloads, List<PodFacts> seeds) {

    public PlacementRepairRequest(StoredProtectedCluster report, List<OptedInWorkload> workloads) {
        this(report, workloads, OptedInWorkload.seedsOf(workloads));
    }

    /**
     * Collects the workloads and pods of the Redis cluster that the ProtectedCluster describes. A user can remove the
     * opt-in annotation while a replica is moving to another shard, and that move must still finish. In that case, the
     * pods are found through the workload names in the ProtectedCluster's status.
     */
    public static PlacementRepairRequest of(
            StoredProtectedCluster report, List<OptedInWorkload> all, List<PodFacts> pods) {
        Set<String> names = report.workloads().stream()
                .map(ProtectedClusterStatus.Workload::name)
                .collect(Collectors.toSet());
        List<OptedInWorkload> own =
                all.stream().filter(workload -> names.contains(workload.name())).toList();
        return own.isEmpty() && report.repair().change().isPresent()
                ? new PlacementRepairRequest(
                        report,
                        own,
                        pods.stream()
                                .filter(pod -> names.contains(OptedInWorkload.nameOf(pod)))
                                .toList())
                : new PlacementRepairRequest(report, own);
    }

    public List<PodFacts> pods() {
        return workloads.isEmpty()
                ? seeds
                : workloads.stream()
                        .flatMap(workload -> workload.pods().stream())
                        .toList();
    }

    /**
     * Returns the mode that the placement annotations of the cluster's workloads ask for. If they differ or are
     * invalid, returns {@code KEEP}, which repairs nothing.
     */
    public PlacementMode mode() {
        return workloads.stream()
                .findFirst()
                .filter(any -> problem().isEmpty())
                .flatMap(PlacementRepairRequest::modeOf)
                .orElse(PlacementMode.KEEP);
    }

    /** Returns a message for the user if the placement annotations are invalid, or differ between the workloads. */
    public Optional<String> problem() {
        Optional<String> invalid = workloads.stream()
                .filter(workload -> modeOf(workload).isEmpty())
                .findFirst()
                .map(workload ->
                        "The annotation " + PlacementMode.ANNOTATION + " of " + workload.name() + " has the value \""
                                + valueOf(workload) + "\", so nothing is repaired. Set it to keep, failover or repair");
        return invalid.or(() -> workloads.stream()
                .filter(workload -> !valueOf(workload).equals(valueOf(workloads.getFirst())))
                .findFirst()
                .map(other ->
                        "The annotation " + PlacementMode.ANNOTATION + " is " + valueOf(workloads.getFirst()) + " for "
                                + workloads.getFirst().name() + " and "
                                + other.placement().orElse("missing") + " for " + other.name()
                                + ", so nothing is repaired. Give all StatefulSets of the cluster the same value"));
    }

    private static Optional<PlacementMode> modeOf(OptedInWorkload workload) {
        return PlacementMode.of(valueOf(workload));
    }

    private static String valueOf(OptedInWorkload workload) {
        return workload.placement().orElse(PlacementMode.KEEP.text());
    }
}
