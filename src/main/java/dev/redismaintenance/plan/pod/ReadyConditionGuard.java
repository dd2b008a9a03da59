package dev.redismaintenance.plan.pod;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import java.util.Set;

/**
 * Keeps the status of a maintenance from saying that its pod is safe to stop while {@link ReleasePlanner} finds that
 * the cluster still needs the pod.
 */
public final class ReadyConditionGuard {

    private static final Set<Reason> AT_REST =
            Set.of(Reason.InMaintenance, Reason.WaitingForRelease, Reason.WaitingForViews);

    private ReadyConditionGuard() {}

    /**
     * Returns the decision unchanged, or a wait or refusal if the pod must not stop. Do not call this with the
     * simulated state of a dry run: the check reads each server's report about itself, which is not simulated.
     */
    public static Decision apply(Decision decided, Situation s, Request request) {
        if (!s.begun() || !AT_REST.contains(decided.reason())) {
            return decided;
        }
        ReleaseDecision release = ReleasePlanner.decide(s, ReleaseRequest.prepared());
        if (release.granted()) {
            return decided;
        }

        if (request.scope() == MaintenanceScope.PART && hasLastCopyOnOldWorker(s)) {
            return new Decision.Refuse(
                    Reason.LastCopy, lastCopy(s, request.podName()).message(), decided.gates());
        }
        boolean allowsStop = decided.reason() == Reason.InMaintenance
                || (decided.reason() == Reason.WaitingForRelease && request.scope() == MaintenanceScope.MOVE);
        if (!allowsStop) {
            return decided;
        }
        String message =
                "pod " + request.podName() + " must not stop yet, because " + DeletionCostText.of(s, release.cost());
        return request.scope() == MaintenanceScope.PART
                ? new Decision.Wait(Reason.WaitingForRelease, message, decided.gates())
                : new Decision.Refuse(Reason.NoLongerSafe, message, decided.gates());
    }

    /**
     * Returns why the former worker of an unscheduled pod must not be shut down: the pod's volume may hold the last
     * copy.
     */
    public static Trouble lastCopy(Situation s, String pod) {
        String repair = DeletionCost.shardsWithoutCopy(s)
                .flatMap(primary -> s.view().shardOf(primary.id()))
                .filter(member -> !member.reachable())
                .flatMap(member -> member.pod().stream())
                .filter(down -> !down.name().equals(pod))
                .findFirst()
                .map(down -> "pod " + down.name() + ". This shows why it is down: kubectl describe pod " + down.name()
                        + " -n " + down.reach().container().namespace())
                .orElse("another server of the shard");
        String uncordon = s.subject()
                .machine()
                .map(worker -> " (kubectl uncordon " + worker + ", if it is cordoned)")
                .orElse("");
        return new Trouble(
                Reason.LastCopy,
                "pod " + pod
                        + " runs nowhere, and its volume may hold the last copy of a shard. Keep its worker. Let this pod start again"
                        + uncordon + ", or bring back "
                        + repair);
    }

    private static boolean hasLastCopyOnOldWorker(Situation s) {
        return s.pod()
                        .filter(pod -> pod.kubernetesNode().isPresent()
                                || pod.volumes().isEmpty())
                        .isEmpty()
                && DeletionCost.mayHaveLastCopy(s);
    }
}
