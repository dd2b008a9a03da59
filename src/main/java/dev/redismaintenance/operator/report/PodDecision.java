package dev.redismaintenance.operator.report;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.Optional;

/**
 * What was decided for a resource, with what its status tells beside it.
 *
 * @param rehearsal of a dry run
 * @param attached  the node stays a replica, since somebody else makes it one each time
 */
public record PodDecision(Decision decision, Optional<Rehearsal> rehearsal, boolean attached) {
    public static PodDecision of(Decision decision) {
        return new PodDecision(decision, Optional.empty(), false);
    }

    public PodDecision with(Decision other) {
        return new PodDecision(other, rehearsal, attached);
    }
}
