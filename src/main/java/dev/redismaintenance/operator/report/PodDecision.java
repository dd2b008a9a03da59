package dev.redismaintenance.operator.report;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.client.StaleClients;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.Optional;

/**
 * What was decided for the maintenance of a pod.
 *
 * @param rehearsal the planned steps of a dry run
 * @param stopMove whether a running slot migration has to stop, because it is no longer wanted
 */
public record PodDecision(
        Decision decision, Optional<Rehearsal> rehearsal, boolean stopMove, StaleClients staleClients) {
    public PodDecision(Decision decision, Optional<Rehearsal> rehearsal, boolean stopMove) {
        this(decision, rehearsal, stopMove, new StaleClients.Unchanged());
    }

    public static PodDecision of(Decision decision) {
        return new PodDecision(decision, Optional.empty(), false);
    }

    public PodDecision with(Decision other) {
        return new PodDecision(other, rehearsal, stopMove, staleClients);
    }

    public PodDecision with(StaleClients found) {
        return new PodDecision(decision, rehearsal, stopMove, found);
    }
}
