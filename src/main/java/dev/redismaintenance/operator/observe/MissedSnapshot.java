package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.Optional;

/**
 * Is the snapshot of this maintenance gone, and the pod with its mark as well? Nothing in the cluster shows then that there was a
 * maintenance; its own status does. It is said until a person decides, also after the pod is back.
 */
final class MissedSnapshot {
    private MissedSnapshot() {
    }

    static Optional<Trouble> trouble(NodeMaintenance self, Optional<PodFacts> pod, SnapshotChoice choice) {
        Optional<String> name = Reported.restoresFrom(self).map(SnapshotStatus::getName);
        boolean traceless = pod.isEmpty() || pod.flatMap(PodFacts::mark).isEmpty() && undecided(self);
        boolean deletedAsTheLastStep = Reported.restored(self);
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
        Optional<String> reason = ConditionList.find(self, ConditionType.Ready).map(Condition::getReason);
        return reason.filter(Reason.SnapshotMissing.name()::equals).isPresent() || Intent.wants(self)
                && reason.filter(r -> r.equals(Reason.MissingPermission.name()) || r.equals(Reason.ApiServerRefuses.name())).isPresent();
    }
}
