package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.snapshot.Snapshot;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a NodeMaintenance that the operator has created from running when its cause no longer exists. That happens
 * after a restore from a backup, which recreates such resources with new UIDs, and without their owners and status.
 *
 * <ol>
 * <li>A NodeMaintenance that was created for a pod of a worker ends if the NodeMaintenance of that worker does not
 *     exist.</li>
 * <li>Any other automatic maintenance starts only while {@code AutomaticMaintenanceReconciler} sees a
 *     request for its worker or pod. Without a request, that class ends the maintenance. The maintenance for a deletion
 *     is exempt, because it stores the time of its request itself.</li>
 * <li>The snapshot of an automatic maintenance is discarded if it comes from a backup. Someone may have changed roles
 *     and slots on purpose since the backup.</li>
 * </ol>
 *
 * @param checksDrains whether this process checks for drains and updates
 */
record OrphanedMaintenanceCheck(Kubernetes kubernetes, Pace pace, boolean checksDrains) {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedMaintenanceCheck.class);
    private static final String NO_OWNER = "the maintenance of its worker does not exist";

    /**
     * Returns whether the NodeMaintenance must not be carried out, because its owner or its drain is missing, or
     * because it would restore roles from a backup. The caller then passes it to {@link #end}.
     */
    boolean objects(MaintenanceInPass r) throws KubernetesException {
        return Children.lacksOwner(r.resource(), r.all()) || awaitsRequest(r) || endsWithRestoredState(r);
    }

    ReconcileResult end(MaintenanceInPass r) throws KubernetesException {
        if (awaitsRequest(r) || r.lease().take(r.name()).isPresent()) {
            return ReconcileResult.after(pace.waiting());
        }
        // Read from the API server before deleting anything. The cache may lack the owner, or another maintenance that
        // uses the snapshot.
        kubernetes.refreshMaintenances(r.namespace().name());
        if (!r.pass().listed().equals(kubernetes.maintenances(r.namespace().name()))) {
            return ReconcileResult.after(pace.afterStep());
        }
        NodeMaintenance m = Serialization.clone(r.resource());
        for (String snapshot : unmarkedSnapshots(r)) {
            kubernetes.deleteSnapshot(r.namespace().name(), snapshot);
        }
        if (wouldRestoreMarkedSnapshot(r)) {
            m.getSpec().setSkipShardsRestore(true);
            kubernetes.changeMaintenance(m);
        }
        if (!m.isMarkedForDeletion()) {
            kubernetes.annotateMaintenance(m, AutomaticMaintenance.ENDED, NO_OWNER);
            kubernetes.deleteMaintenance(m);
            LOG.info("the maintenance ends: {}", NO_OWNER);
        }
        return ReconcileResult.after(pace.afterStep());
    }

    private boolean awaitsRequest(MaintenanceInPass r) {
        MaintenanceRequest m = r.request();
        return checksDrains
                && m.wants()
                && !m.hasStarted()
                && m.isAutomaticRoot()
                && m.deletion().isEmpty()
                && !r.namespace().drains().activity().demands().containsKey(m.target());
    }

    private boolean endsWithRestoredState(MaintenanceInPass r) throws KubernetesException {
        boolean neverStarted = !r.request().hasStarted() && r.memory().phases().isNew();
        return neverStarted
                && r.resource().isMarkedForDeletion()
                && (wouldRestoreMarkedSnapshot(r) || !unmarkedSnapshots(r).isEmpty());
    }

    /**
     * Returns whether ending this maintenance normally would reset roles and slots to an outdated state. That happens
     * if a backup has brought back both the pod's maintenance label and the snapshot of roles and slots that the label
     * names. {@link #end} need not delete that snapshot, because it is removed with the label when the maintenance
     * ends.
     */
    private boolean wouldRestoreMarkedSnapshot(MaintenanceInPass r) throws KubernetesException {
        if (!mayBeRestoredCopy(r.request()) || r.resource().getSpec().isSkipShardsRestore()) {
            return false;
        }
        Optional<Mark> mark = mark(r).filter(found -> found.owner().equals(r.name()));
        return mark.isPresent()
                && kubernetes.snapshots(r.namespace().name()).stream()
                        .noneMatch(s -> s.name().equals(mark.get().snapshot()) && isInUse(s, r));
    }

    /**
     * Returns the snapshots of roles and slots that a backup has brought back with this maintenance, and that nothing
     * refers to. They have to be deleted, or the pod's next maintenance would restore their outdated state.
     */
    private List<String> unmarkedSnapshots(MaintenanceInPass r) throws KubernetesException {
        if (!mayBeRestoredCopy(r.request())) {
            return List.of();
        }
        Optional<String> marked = mark(r).map(Mark::snapshot);
        return kubernetes.snapshots(r.namespace().name()).stream()
                .filter(s ->
                        s.placement().filter(p -> p.takenBy().equals(r.name())).isPresent())
                .filter(s -> !isInUse(s, r) && !marked.equals(Optional.of(s.name())))
                .map(Snapshot::name)
                .toList();
    }

    private static boolean mayBeRestoredCopy(MaintenanceRequest m) {
        return m.automatic() && !m.isOfWorker() && !m.hasBegun();
    }

    private Optional<Mark> mark(MaintenanceInPass r) throws KubernetesException {
        String pod = r.request().pod();
        return Children.podOf(r.name(), pod, kubernetes.pods(r.namespace().name(), PodQuery.named(List.of(pod))))
                .flatMap(PodFacts::mark);
    }

    private static boolean isInUse(Snapshot snapshot, MaintenanceInPass r) {
        return r.pass().requests().stream()
                .anyMatch(m -> snapshot.isFor(m.uid()) || m.snapshot().equals(Optional.of(snapshot.name())));
    }
}
