package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.Optional;

/**
 * Is the snapshot of this maintenance gone, and the pod with its mark as well? Nothing in the cluster shows then that there was a
 * maintenance; its own progress does. It is said until a person decides, also after the pod is back.
 */
final class MissedSnapshot {
    private MissedSnapshot() {
    }

    static Optional<Trouble> trouble(MaintenanceRequest self, Optional<PodFacts> pod, SnapshotChoice choice) {
        Optional<String> name = self.snapshot();
        boolean traceless = pod.isEmpty() || pod.flatMap(PodFacts::mark).isEmpty() && undecided(self);
        boolean deletedAsTheLastStep = self.is(Fact.RESTORED);
        boolean anew = self.wants() && self.spec().isOverwriteSnapshot();
        boolean missed = name.isPresent() && choice.recorded().isEmpty() && choice.trouble().isEmpty() && traceless && !deletedAsTheLastStep && !anew;
        return missed ? Optional.of(new Trouble(Reason.SnapshotMissing, "the snapshot " + name.get()
                + " of this maintenance no longer exists, nor does the maintenance label of pod "
                + self.pod() + ". Create the snapshot again, or " + (self.wants()
                ? "set overwriteSnapshot: true to record the present state instead"
                : "name another one in snapshotName, or set skipShardsRestore: true"))) : Optional.empty();
    }

    /**
     * It was missed before; or the operator was kept from looking in between. On the way out that may have been after its own last step, which
     * deletes the snapshot: then nothing is missed.
     */
    private static boolean undecided(MaintenanceRequest self) {
        return self.progress().stalledBy().filter(reason -> reason == Reason.SnapshotMissing
                || self.wants() && (reason == Reason.MissingPermission || reason == Reason.ApiServerRefuses)).isPresent();
    }
}
