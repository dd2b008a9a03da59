package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.Part.State;
import java.util.List;
import java.util.Optional;

/**
 * Decides which pod of a Kubernetes Node returns to service next. The pods return one after another, the last one first, so that each finds
 * the cluster as it left it. A pod that needs a person's help does not hold up the others.
 */
final class ReturnPlanner {
    private ReturnPlanner() {}

    /** Returns empty when the maintenances of all pods have ended. */
    static Optional<Decision> next(MachineSituation s) {
        List<Part> left = MachineReturn.lastFirst(s.parts());
        return left.stream()
                .filter(p -> p.state() == State.ENDING)
                .findFirst()
                .map(p -> Decisions.wait(Reason.LeavingNodes, quoted(p)))
                .or(() -> left.stream()
                        .filter(p -> !p.state().ending())
                        .findFirst()
                        .map(p -> end(s, p, left.size())))
                .or(() -> left.stream()
                        .findFirst()
                        .map(p -> Decisions.refuse(p.reason().orElse(Reason.CannotRestore), quoted(p))));
    }

    private static Decision end(MachineSituation s, Part p, int left) {
        // a pod whose maintenance is switched off may serve again, and then must not be evicted
        Optional<Decision> eviction =
                p.state() == State.OFF ? Optional.empty() : new EvictionPlanner(s).evictToReturn(p);
        return eviction.orElseGet(() -> Decisions.act(
                new Step.EndPod(p.pod()),
                Reason.LeavingNodes,
                "pod " + p.pod() + " returns to service; " + Plural.of(left, "pod") + " left"));
    }

    private static String quoted(Part p) {
        return PodText.about(p.pod(), p.message());
    }
}
