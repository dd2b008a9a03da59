package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.snapshot.Snapshot;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a NodeMaintenance that the operator has created from working without a reason. A backup restores such resources with new UIDs, and
 * without their owners and status.
 *
 * <ol>
 * <li>One that was created for a pod of a worker ends if its owner does not exist.</li>
 * <li>Any other automatic one starts only while the check for drains sees its request. Otherwise that check ends it. The maintenance for
 *     a deletion has the time of its request itself.</li>
 * <li>The restored snapshot of an automatic one is discarded. Roles and slots may have been changed on purpose since the backup.</li>
 * </ol>
 *
 * @param checksDrains whether this process runs the check for drains
 */
record ReasonCheck(Kubernetes kubernetes, Pace pace, boolean checksDrains) {
    private static final Logger LOG = LoggerFactory.getLogger(ReasonCheck.class);
    private static final String NO_OWNER = "the maintenance of its worker does not exist";

    /** Returns whether the resource must be left out of its pass, and be given to {@link #end}. */
    boolean objects(Reconciliation r) throws KubernetesException {
        return Children.lacksOwner(r.resource(), r.all()) || awaitsRequest(r) || endsWithRestoredState(r);
    }

    ReconcileResult end(Reconciliation r) throws KubernetesException {
        if (awaitsRequest(r) || r.lease().take(r.name()).isPresent()) {
            return ReconcileResult.after(pace.waiting());
        }
        // the cache may lack the owner, or a maintenance that uses the snapshot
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
            kubernetes.annotateMaintenance(m, Automatic.ENDED, NO_OWNER);
            kubernetes.deleteMaintenance(m);
            LOG.info("the maintenance ends: {}", NO_OWNER);
        }
        return ReconcileResult.after(pace.afterStep());
    }

    private boolean awaitsRequest(Reconciliation r) {
        MaintenanceRequest m = r.request();
        return checksDrains
                && m.wants()
                && !m.hasStarted()
                && m.isAutomaticRoot()
                && m.deletion().isEmpty()
                && !r.namespace().drains().activity().demands().containsKey(m.target());
    }

    private boolean endsWithRestoredState(Reconciliation r) throws KubernetesException {
        boolean neverStarted = !r.request().hasStarted() && r.memory().phases().isNew();
        return neverStarted
                && r.resource().isMarkedForDeletion()
                && (wouldRestoreMarkedSnapshot(r) || !unmarkedSnapshots(r).isEmpty());
    }

    /** The pod's label leads to that snapshot, and the end removes both. */
    private boolean wouldRestoreMarkedSnapshot(Reconciliation r) throws KubernetesException {
        if (!mayBeRestoredCopy(r.request()) || r.resource().getSpec().isSkipShardsRestore()) {
            return false;
        }
        Optional<Mark> mark = mark(r).filter(found -> found.owner().equals(r.name()));
        return mark.isPresent()
                && kubernetes.snapshots(r.namespace().name()).stream()
                        .noneMatch(s -> s.name().equals(mark.get().snapshot()) && isInUse(s, r));
    }

    /** The next maintenance of the pod would take these for the state to restore. */
    private List<String> unmarkedSnapshots(Reconciliation r) throws KubernetesException {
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

    private Optional<Mark> mark(Reconciliation r) throws KubernetesException {
        String pod = r.request().pod();
        return Children.podOf(r.name(), pod, kubernetes.pods(r.namespace().name(), PodQuery.named(List.of(pod))))
                .flatMap(PodFacts::mark);
    }

    private static boolean isInUse(Snapshot snapshot, Reconciliation r) {
        return r.pass().requests().stream()
                .anyMatch(m -> snapshot.isFor(m.uid()) || m.snapshot().equals(Optional.of(snapshot.name())));
    }
}
