package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * Implements {@code giveUpWhenRefused}. With this option, a refused maintenance does not start later by itself, when
 * the person who asked for it may no longer be watching. A maintenance that has changed something is never given up.
 */
final class GiveUpPolicy {
    private GiveUpPolicy() {}

    /**
     * Applies {@code giveUpWhenRefused} to a maintenance that is refused or stuck before it has changed anything.
     * Returns a final refusal, after which the operator does not try again. Returns empty if the maintenance goes on.
     *
     * @param begun whether the operator has already changed something for the maintenance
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
