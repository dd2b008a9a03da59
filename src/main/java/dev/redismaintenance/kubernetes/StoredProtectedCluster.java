package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.snapshot.RepairRecordText;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a stored ProtectedCluster resource that the operator reads.
 *
 * @param version the resourceVersion, which a write sends as its precondition
 * @param status empty from the creation of the resource until its first status is written
 */
public record StoredProtectedCluster(
        String name, String version, Optional<ProtectedClusterStatus> status, PlacementRepairProgress repair) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredProtectedCluster.class);

    public StoredProtectedCluster(String name, String version, Optional<ProtectedClusterStatus> status) {
        this(name, version, status, PlacementRepairProgress.NONE);
    }

    public static StoredProtectedCluster of(ProtectedCluster resource) {
        return new StoredProtectedCluster(
                resource.getMetadata().getName(),
                resource.getMetadata().getResourceVersion(),
                Optional.ofNullable(resource.getStatus()),
                repairOf(resource.getMetadata()));
    }

    /**
     * Reads the progress of the placement repair from its annotation. A damaged annotation is safe to ignore: the
     * operator then plans the repair anew, and the new plan also covers a shard that was left without a replica.
     */
    private static PlacementRepairProgress repairOf(ObjectMeta metadata) {
        try {
            return Optional.ofNullable(metadata.getAnnotations())
                    .map(all -> all.get(RepairRecordText.ANNOTATION))
                    .map(RepairRecordText::read)
                    .orElse(PlacementRepairProgress.NONE);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "the annotation {} of the ProtectedCluster {}/{} is ignored: {}",
                    RepairRecordText.ANNOTATION,
                    metadata.getNamespace(),
                    metadata.getName(),
                    e.getMessage());
            return PlacementRepairProgress.NONE;
        }
    }

    /** Returns whether the reconciler has work to do for this cluster, even without a maintenance. */
    public boolean needsPass() {
        return needsRepair() || needsReconnection();
    }

    public boolean needsReconnection() {
        return status.map(ProtectedClusterStatus::reconnection).isPresent();
    }

    /**
     * Returns whether the placement repair has work to do: either a repair has stored its progress, or the status lists
     * planned steps and the user's annotation allows them. The steps are taken from the status, so that users can see
     * each step there before the operator takes it.
     */
    public boolean needsRepair() {
        return !repair.equals(PlacementRepairProgress.NONE)
                || status.map(ProtectedClusterStatus::repair)
                        .filter(shown ->
                                !shown.steps().isEmpty() && !shown.placement().equals(PlacementMode.KEEP.text()))
                        .isPresent();
    }

    /**
     * Returns why the worker could not be drained, according to the status. The status lists at most ten workers, the
     * undrainable ones first. If all of them are undrainable and more were omitted, an unlisted worker is assumed to be
     * undrainable too, and gets a general message.
     */
    public Optional<String> whyNotDrainable(String worker) {
        List<ProtectedClusterStatus.Worker> listed =
                status.map(ProtectedClusterStatus::workers).orElse(List.of());
        boolean mayBeOmitted =
                status.map(ProtectedClusterStatus::omittedWorkers).isPresent()
                        && listed.stream().allMatch(one -> one.drainable() == ConditionStatus.False);
        return listed.stream()
                .filter(one -> one.name().equals(worker))
                .findFirst()
                .or(() -> listed.stream().filter(any -> mayBeOmitted).findFirst())
                .filter(one -> one.drainable() == ConditionStatus.False)
                .map(one -> one.name().equals(worker)
                        ? one.message()
                        : "the drains of many workers would be held. See kubectl describe protectedclusters");
    }

    public List<ProtectedClusterStatus.Workload> workloads() {
        return status.map(ProtectedClusterStatus::workloads).orElse(List.of());
    }
}
