package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.view.RepairRecord;
import dev.redismaintenance.snapshot.RepairText;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ProtectedCluster as the API server has it.
 *
 * @param version its resourceVersion, which a write has to name
 * @param status  empty between its creation and its first status
 */
public record StoredReport(String name, String version, Optional<ProtectedClusterStatus> status, RepairRecord repair) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredReport.class);

    public StoredReport(String name, String version, Optional<ProtectedClusterStatus> status) {
        this(name, version, status, RepairRecord.NONE);
    }

    public static StoredReport of(ProtectedCluster resource) {
        return new StoredReport(
                resource.getMetadata().getName(),
                resource.getMetadata().getResourceVersion(),
                Optional.ofNullable(resource.getStatus()),
                repairOf(resource.getMetadata()));
    }

    /** A new plan also gives each shard a replica, so a record that somebody has damaged need not stop the repair. */
    private static RepairRecord repairOf(ObjectMeta metadata) {
        try {
            return Optional.ofNullable(metadata.getAnnotations())
                    .map(all -> all.get(RepairText.ANNOTATION))
                    .map(RepairText::read)
                    .orElse(RepairRecord.NONE);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "the annotation {} of the ProtectedCluster {}/{} is ignored: {}",
                    RepairText.ANNOTATION,
                    metadata.getNamespace(),
                    metadata.getName(),
                    e.getMessage());
            return RepairRecord.NONE;
        }
    }

    /** Returns whether the cluster's pass has to look at the repair. So no step is taken before the status has shown steps. */
    public boolean needsPass() {
        return !repair.equals(RepairRecord.NONE)
                || status.map(ProtectedClusterStatus::repair)
                        .filter(shown ->
                                !shown.steps().isEmpty() && !shown.placement().equals(PlacementMode.KEEP.text()))
                        .isPresent();
    }

    /** The status lists the held workers first. So a worker that it has left out may be held only if all listed workers are. */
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
                .map(ProtectedClusterStatus.Worker::message);
    }

    public List<ProtectedClusterStatus.Workload> workloads() {
        return status.map(ProtectedClusterStatus::workloads).orElse(List.of());
    }
}
