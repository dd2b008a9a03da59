package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides how the pods of a worker return to service. All pods return in parallel, and this class does not make one pod
 * wait for another. Where the order matters, within a shard and for slots, the NodeMaintenances of the pods keep that
 * order themselves.
 */
final class ReturnPlanner {
    private ReturnPlanner() {}

    /**
     * Returns a decision for each pod whose maintenance has not ended. Refusals are sorted last, because the return of
     * another pod may remove their cause.
     */
    static List<Decision> next(WorkerSituation s) {
        List<WorkerPod> left = WorkerReturn.lastFirst(s.parts());
        return left.stream()
                .map(p -> p.ending() ? await(p) : end(s, p, left.size()))
                .sorted(Comparator.comparing(decision -> decision instanceof Decision.Refuse))
                .toList();
    }

    private static Decision await(WorkerPod p) {
        String quoted = PodText.about(p.pod(), p.message());
        return p.stage().stalled()
                ? Decisions.refuse(p.reason().orElse(Reason.CannotRestore), quoted)
                : Decisions.wait(Reason.LeavingNodes, quoted);
    }

    private static Decision end(WorkerSituation s, WorkerPod p, int left) {
        // a person has set this pod's NodeMaintenance to mode Off, so the pod could be serving again and must not be
        // evicted
        Optional<Decision> eviction = p.switchedOff() ? Optional.empty() : new EvictionPlanner(s).evictToReturn(p);
        return eviction.orElseGet(() -> Decisions.act(
                new Step.EndPod(p.pod()),
                Reason.LeavingNodes,
                "pod " + p.pod() + " returns to service; " + Plural.of(left, "pod") + " left"));
    }
}
