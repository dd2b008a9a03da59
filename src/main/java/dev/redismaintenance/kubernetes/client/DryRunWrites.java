package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends a {@link PlannedWrite} as a dry run. It calls the same method as the real write does, so that admission
 * webhooks and policies see the same request.
 */
final class DryRunWrites {
    private DryRunWrites() {}

    /** @param dryRun a {@link Kubernetes} that sends every write as a dry run */
    static void send(Kubernetes dryRun, String namespace, PlannedWrite write) throws KubernetesException {
        switch (write) {
            case PlannedWrite.CreateSnapshot snapshot ->
                dryRun.createSnapshot(namespace, snapshot.name(), SnapshotMap.MAINTENANCE, snapshot.placement());
            case PlannedWrite.MarkPod mark -> dryRun.mark(namespace, mark.pod(), mark.mark());
            case PlannedWrite.CloseReadinessGate gate -> dryRun.sayInService(namespace, gate.pod(), false);
            case PlannedWrite.CreateMaintenance child -> dryRun.createMaintenance(child.maintenance());
            case PlannedWrite.ChangeCordon cordon ->
                dryRun.changeCordon(cordon.kubernetesNode(), cordon.seen(), cordon.wanted());
            case PlannedWrite.TakeLease lease -> {
                String version = dryRun.lease(namespace, lease.name())
                        .map(LeaseState::version)
                        .orElse("");
                dryRun.writeLease(
                        namespace, lease.name(), new LeaseState("dry-run", Duration.ofSeconds(1), "", version));
            }
            case PlannedWrite.WriteStatus status -> {
                NodeMaintenance resource = status.resource();
                dryRun.writeStatus(
                        resource, Optional.ofNullable(resource.getStatus()).orElseGet(NodeMaintenanceStatus::new));
            }
            case PlannedWrite.CreateEvent _ -> throw new IllegalStateException("no way to try " + write);
        }
    }
}
