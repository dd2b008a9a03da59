package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.client.StaleClients;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Holds the decision for one pod in one pass, together with the input of that decision.
 *
 * @param wish the input of the decision; empty if the cluster could not be observed
 * @param deferred whether this pass skips the decision, so that the next pass decides again
 * @param clientCheck when the clients of the node have to be checked again
 */
record PodPlan(
        Optional<PodDecisionInput> wish,
        PodDecision details,
        Optional<StepImpact> effect,
        boolean deferred,
        Optional<Instant> clientCheck) {
    PodPlan(PodDecisionInput wish, PodDecision details, Optional<StepImpact> effect) {
        this(Optional.of(wish), details, effect, false, Optional.empty());
    }

    static PodPlan refused(Trouble trouble) {
        return new PodPlan(
                Optional.empty(), PodDecision.of(trouble.refusal()), Optional.empty(), false, Optional.empty());
    }

    PodPlan defer() {
        return new PodPlan(wish, details, Optional.empty(), true, clientCheck);
    }

    boolean grants() {
        return effect.filter(StepImpact::grants).isPresent();
    }

    /**
     * Returns this plan for a pod that has just got its {@code drainable} label, so that the label is not set again.
     */
    PodPlan granted() {
        return new PodPlan(
                wish,
                details,
                effect.map(done -> new StepImpact(done.kind(), done.request(), done.pods(), false)),
                deferred,
                clientCheck);
    }

    PodPlan with(Decision other) {
        return new PodPlan(wish, details.with(other), effect, deferred, clientCheck);
    }

    PodPlan with(StaleClients found, Optional<Instant> nextCheck) {
        return new PodPlan(wish, details.with(found), effect, deferred, nextCheck);
    }

    /** Returns the delay, or the time until the next check of the clients if that is shorter. */
    Duration atMost(Duration delay, Instant now) {
        return clientCheck
                .map(due -> Duration.between(now, due))
                .filter(left -> !left.isNegative() && left.compareTo(delay) < 0)
                .orElse(delay);
    }

    Optional<Observation> seen() {
        return wish.map(PodDecisionInput::seen);
    }

    String name() {
        return asked().name();
    }

    MaintenanceRequest asked() {
        return wish.orElseThrow().asked();
    }

    Situation situation() {
        return wish.map(PodDecisionInput::situation).orElse(Situation.NOTHING_SEEN);
    }

    Decision decision() {
        return details.decision();
    }

    /**
     * Returns whether slots are being counted or moved. That work has no time limit, because it depends on the amount
     * of data.
     */
    boolean working() {
        return situation().slots().working().isPresent();
    }

    PhaseTracker.Phase track(PhaseTracker phases, Instant now) {
        return phases.at(decision(), seen().map(Observation::copies).orElse(Copies.NONE), now);
    }
}
