package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;

/** Decides whether a waiting maintenance is stalled, which means that a person should look at it. */
final class StallDetector {
    private StallDetector() {}

    static boolean standsStill(MaintenanceInPass r, PhaseTracker.Phase phase, Pace pace) {
        return phase.stood(r.now()).compareTo(pace.waitsTooLong()) >= 0;
    }

    /**
     * Returns whether a maintenance has waited so long that a person should look at it. A stall that is recorded on the
     * NodeMaintenance stays valid until there is progress, so that a restart of the operator does not clear it.
     */
    static boolean isStalled(MaintenanceInPass r, PhaseTracker.Phase phase, Pace pace) {
        boolean reported = r.request().isStalledBy(phase.reason());
        return standsStill(r, phase, pace) || (reported && !phase.advances(r.now()));
    }

    /**
     * Returns whether the wait never counts as stalled. That is the case if the maintenance waits for another
     * maintenance or for the other pods of its worker, or if the wait has a time limit of its own.
     */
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
