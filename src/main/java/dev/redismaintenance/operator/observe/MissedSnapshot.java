package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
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

    static Optional<Trouble> trouble(NodeMaintenance self, Optional<PodFacts> pod, SnapshotChoice choice) {
        Optional<String> name = ProgressReader.snapshot(self);
        boolean traceless = pod.isEmpty() || pod.flatMap(PodFacts::mark).isEmpty() && undecided(self);
        boolean deletedAsTheLastStep = ProgressReader.is(self, Fact.RESTORED);
        boolean anew = Intent.wants(self) && self.getSpec().isOverwriteSnapshot();
        boolean missed = name.isPresent() && choice.recorded().isEmpty() && choice.trouble().isEmpty() && traceless && !deletedAsTheLastStep && !anew;
        return missed ? Optional.of(new Trouble(Reason.SnapshotMissing, "the snapshot " + name.get()
                + " of this maintenance no longer exists, nor does the maintenance label of pod "
                + self.getSpec().getPodName() + ". Create the snapshot again, or " + (Intent.wants(self)
                ? "set overwriteSnapshot: true to record the present state instead, or mode: Off with skipShardsRestore: true"
                : "name another one in snapshotName, or set skipShardsRestore: true"))) : Optional.empty();
    }

    /**
     * It was missed before; or the operator was kept from looking in between. On the way out that may have been after its own last step, which
     * deletes the snapshot: then nothing is missed.
     */
    private static boolean undecided(NodeMaintenance self) {
        return ProgressReader.record(self).stalledBy().filter(reason -> reason == Reason.SnapshotMissing
                || Intent.wants(self) && (reason == Reason.MissingPermission || reason == Reason.ApiServerRefuses)).isPresent();
    }
}
