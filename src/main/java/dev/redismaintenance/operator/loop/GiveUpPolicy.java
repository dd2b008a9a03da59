package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * Implements {@code giveUpWhenRefused}: a refused maintenance does not begin later, when the person who asked may have left. A maintenance
 * that has changed something is never given up.
 */
final class GiveUpPolicy {
    private GiveUpPolicy() {}

    /**
     * Returns the decision that replaces a refusal or a stalled wait.
     *
     * @param begun something was changed for the maintenance
     */
    static Optional<Decision> instead(MaintenanceRequest request, Decision decision, boolean stalled, boolean begun) {
        boolean refused = stalled || decision instanceof Decision.Refuse;
        boolean wanted = request.spec().isGiveUpWhenRefused() && request.wants() && !request.dryRun();
        boolean touched = begun || request.hasBegun() || request.is(Fact.CLOSED);
        return refused && wanted && !touched && decision.reason() != Reason.GivenUp
                ? Optional.of(new Decision.Refuse(
                        Reason.GivenUp,
                        "given up before anything was changed: " + decision.message() + " (" + decision.reason()
                                + "). To try again, change this NodeMaintenance, for example its reason",
                        decision.gates()))
                : Optional.empty();
    }
}
