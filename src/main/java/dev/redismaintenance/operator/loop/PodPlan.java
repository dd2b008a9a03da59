package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import java.time.Instant;
import java.util.Optional;

/**
 * A decision for a pod, and what it rests on.
 *
 * @param seen empty if nothing could be observed
 */
record PodPlan(Optional<Observation> seen, Situation situation, PodDecision details) {
    static PodPlan refused(Trouble trouble) {
        return new PodPlan(Optional.empty(), Situation.NOTHING_SEEN, PodDecision.of(trouble.refusal()));
    }

    PodPlan with(Decision other) {
        return new PodPlan(seen, situation, details.with(other));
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
