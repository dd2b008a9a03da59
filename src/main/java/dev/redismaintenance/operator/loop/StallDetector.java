package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;

/** Tells a wait that ends by itself from one that a person should look at. */
final class StallDetector {
    private StallDetector() {}

    static boolean standsStill(Reconciliation r, PhaseTracker.Phase phase, Pace pace) {
        return phase.stood(r.now()).compareTo(pace.waitsTooLong()) >= 0;
    }

    /** The stored progress counts too, because an earlier process may have waited for longer than this one. */
    static boolean isStalled(Reconciliation r, PhaseTracker.Phase phase, Pace pace) {
        boolean reported = r.request().isStalledBy(phase.reason());
        return standsStill(r, phase, pace) || (reported && !phase.advances(r.now()));
    }

    /** Returns whether the wait is for another maintenance, for the other pods of the machine, or has a limit of its own. */
    static boolean waitsForMaintenanceOnly(Decision decision, Situation situation) {
        boolean foreign = situation.rollouts().stream().anyMatch(rollout -> !rollout.paced())
                || !situation.takeovers().isEmpty()
                || situation.slots().failure().isPresent();
        return decision.reason() == Reason.WaitingForRelease
                || decision.reason().postpones()
                || decision.reason() == Reason.WaitingForClients
                || decision.reason() == Reason.EvictingPods
                || (decision.reason() == Reason.WaitingForTurn && !foreign);
    }
}
