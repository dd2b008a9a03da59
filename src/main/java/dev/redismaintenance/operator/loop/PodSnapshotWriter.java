package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.LiveSnapshot;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import dev.redismaintenance.snapshot.SnapshotMerger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Writes the snapshot of a pod, including the list of the maintenances that use the snapshot. A pod has only one
 * snapshot in use, except for the moment in which a new snapshot replaces the old one.
 */
record PodSnapshotWriter(Kubernetes kubernetes, String namespace) {

    /** Stores the first snapshot of a pod, or replaces the snapshot in use with a renewed snapshot. */
    void admit(MaintenanceRequest asked, Observation seen, Instant now) throws KubernetesException {
        Placement present = placement(asked, seen, now);
        Optional<LiveSnapshot> live = seen.live();
        if (live.filter(found -> found.snapshot().placement().isPresent()).isEmpty()) {
            kubernetes.createSnapshot(
                    namespace,
                    SnapshotMap.name(present.podName(), present.activation()),
                    SnapshotMap.MAINTENANCE,
                    present);
            return;
        }
        Snapshot earlier = live.get().snapshot();
        kubernetes.createSnapshot(
                namespace, SnapshotMerger.of(earlier, live.get().record().requests(), present));
        kubernetes.deleteSnapshot(namespace, earlier.name());
    }

    /** Returns the roles and slots that the cluster would have without the changes of the other maintenances. */
    static Placement placement(MaintenanceRequest asked, Observation seen, Instant now) {
        Situation s = seen.situation();
        Request request = seen.request(now);
        return Placement.of(
                        s.view(),
                        s.node().orElseThrow(),
                        request.podName(),
                        asked.uid(),
                        asked.name(),
                        request.now(),
                        request.reason())
                .without(seen.others())
                .withGuestsHome(seen.guests())
                .withSparesHome(s.lent(), seen.others())
                // Also undo the loans of spare nodes, which other maintenances use as temporary replicas. Their
                // snapshots may lack such a node, because it can get its node ID after they were taken.
                .withLoans(seen.loans())
                .beside(seen.going(), s.lent(), seen.others());
    }

    /**
     * Tidies up the snapshots of a pod, which record the roles and slots to restore, until a single current one is
     * left. Each call makes one write: it deletes a replaced snapshot, updates the list of the maintenances that use
     * the snapshot, or merges two snapshots.
     */
    void update(LiveSnapshot live) throws KubernetesException {
        Optional<String> replaced = live.surplus().stream()
                .map(other -> other.snapshot().name())
                .filter(live.record().replaces()::contains)
                .findFirst();
        if (replaced.isPresent()) {
            kubernetes.deleteSnapshot(namespace, replaced.get());
        } else if (live.surplus().isEmpty()) {
            kubernetes.recordRequests(namespace, live.snapshot().name(), live.record());
        } else {
            LiveSnapshot earlier = live.surplus().get(live.surplus().size() - 1);
            kubernetes.createSnapshot(
                    namespace,
                    SnapshotMerger.merge(
                            earlier.snapshot(),
                            earlier.record().requests(),
                            live.snapshot(),
                            live.record().requests()));
        }
    }

    /**
     * Removes a finished maintenance from the pod's snapshot, together with the records of the slots that it had moved
     * and the spare nodes that it had borrowed. The maintenance's own entry goes last, so that the cleanup is repeated
     * if the operator is killed halfway.
     */
    void leave(LiveSnapshot live, String uid) throws KubernetesException {
        Snapshot snapshot = live.snapshot();
        if (!snapshot.transfers().isEmpty()) {
            kubernetes.recordTransfers(namespace, snapshot.name(), List.of());
        }
        if (!snapshot.loans().isEmpty()) {
            kubernetes.recordLoans(namespace, snapshot.name(), List.of());
        }
        kubernetes.recordRequests(namespace, snapshot.name(), live.record().without(uid));
    }
}
