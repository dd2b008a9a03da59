package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;

/**
 * Does what a maintenance waits for come by itself, or has it not for so long that somebody should look?
 *
 * @param tooLong after this a wait in which nothing gets further counts as stalled
 */
record StallDetector(Duration tooLong) {
    boolean standsStill(Phases.Phase phase, Instant now) {
        return phase.stood(now).compareTo(tooLong) >= 0;
    }

    boolean isOver(NodeMaintenance resource, Decision decision, Phases.Phase phase, Instant now) {
        return standsStill(phase, now) || (stalledBy(decision, resource) && !phase.advances(now));
    }

    /** Another maintenance goes on, or the others on the machine have to follow. */
    static boolean waitsForMaintenanceOnly(Decision decision, Situation situation) {
        boolean foreign = !situation.rollouts().isEmpty()
                || !situation.takeovers().isEmpty()
                || situation.slots().failure().isPresent();
        return decision.reason() == Reason.WaitingForRelease
                || (decision.reason() == Reason.WaitingForTurn && !foreign);
    }

    /** Its status says so of this very generation: another process may have waited for longer than this one. */
    private static boolean stalledBy(Decision decision, NodeMaintenance m) {
        return Reported.answered(m)
                && ConditionList.find(m, ConditionType.Stalled)
                        .filter(c -> c.getReason().equals(decision.reason().name()))
                        .isPresent();
    }
}
