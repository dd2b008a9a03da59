package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import java.util.List;
import java.util.Optional;

/**
 * A ProtectedCluster as the API server has it.
 *
 * @param version its resourceVersion, which a write has to name
 * @param status  empty between its creation and its first status
 */
public record StoredReport(String name, String version, Optional<ProtectedClusterStatus> status) {
    public static StoredReport of(ProtectedCluster resource) {
        return new StoredReport(
                resource.getMetadata().getName(),
                resource.getMetadata().getResourceVersion(),
                Optional.ofNullable(resource.getStatus()));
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
