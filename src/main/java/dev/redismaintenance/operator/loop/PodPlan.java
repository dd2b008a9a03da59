package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.client.StaleClients;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A decision for a pod, and what it rests on.
 *
 * @param seen empty if nothing could be observed
 * @param clientCheck when the clients of the node have to be checked again
 */
record PodPlan(Optional<Observation> seen, Situation situation, PodDecision details, Optional<Instant> clientCheck) {
    PodPlan(Optional<Observation> seen, Situation situation, PodDecision details) {
        this(seen, situation, details, Optional.empty());
    }

    static PodPlan refused(Trouble trouble) {
        return new PodPlan(Optional.empty(), Situation.NOTHING_SEEN, PodDecision.of(trouble.refusal()));
    }

    PodPlan with(Decision other) {
        return new PodPlan(seen, situation, details.with(other), clientCheck);
    }

    PodPlan with(StaleClients found, Optional<Instant> nextCheck) {
        return new PodPlan(seen, situation, details.with(found), nextCheck);
    }

    /** Returns the delay, or the time until the next check of the clients if that is shorter. */
    Duration atMost(Duration delay, Instant now) {
        return clientCheck
                .map(due -> Duration.between(now, due))
                .filter(left -> !left.isNegative() && left.compareTo(delay) < 0)
                .orElse(delay);
    }

    Decision decision() {
        return details.decision();
    }

    /** Returns whether slots are being counted or moved, which takes as long as there is data. */
    boolean working() {
        return situation.slots().working().isPresent();
    }

    PhaseTracker.Phase track(PhaseTracker phases, Instant now) {
        return phases.at(decision(), seen.map(Observation::copies).orElse(Copies.NONE), now);
    }
}
