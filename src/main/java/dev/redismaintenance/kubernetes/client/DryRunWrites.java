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

/** Sends a planned write through the method that sends the real one, so that admission sees the same request. */
final class DryRunWrites {
    private DryRunWrites() {}

    /** @param dryRun marks each of its writes as a dry run */
    static void send(Kubernetes dryRun, String namespace, PlannedWrite write) throws KubernetesException {
        if (write instanceof PlannedWrite.CreateSnapshot snapshot) {
            dryRun.createSnapshot(namespace, snapshot.name(), SnapshotMap.MAINTENANCE, snapshot.placement());
        } else if (write instanceof PlannedWrite.MarkPod mark) {
            dryRun.mark(namespace, mark.pod(), mark.mark());
        } else if (write instanceof PlannedWrite.CloseReadinessGate gate) {
            dryRun.sayInService(namespace, gate.pod(), false);
        } else if (write instanceof PlannedWrite.CreateMaintenance child) {
            dryRun.createMaintenance(child.maintenance());
        } else if (write instanceof PlannedWrite.ChangeCordon cordon) {
            dryRun.changeCordon(cordon.kubernetesNode(), cordon.seen(), cordon.wanted());
        } else if (write instanceof PlannedWrite.TakeLease lease) {
            String version = dryRun.lease(namespace, lease.name())
                    .map(LeaseState::version)
                    .orElse("");
            dryRun.writeLease(namespace, lease.name(), new LeaseState("dry-run", Duration.ofSeconds(1), "", version));
        } else if (write instanceof PlannedWrite.WriteStatus status) {
            NodeMaintenance resource = status.resource();
            dryRun.writeStatus(
                    resource, Optional.ofNullable(resource.getStatus()).orElseGet(NodeMaintenanceStatus::new));
        } else {
            throw new IllegalStateException("no way to try " + write);
        }
    }
}
