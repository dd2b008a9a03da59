package dev.redismaintenance.kubernetes;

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

    public List<ProtectedClusterStatus.Workload> workloads() {
        return status.map(ProtectedClusterStatus::workloads).orElse(List.of());
    }
}
