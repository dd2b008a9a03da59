package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts how the drain of one worker would go for one cluster. The prediction is a dry run of {@link WorkerPlanner}.
 */
public record DrainForecast(String worker, Outcome outcome, Reason reason, String message) {
    /** The outcomes are sorted from the worst to the best. */
    public enum Outcome {
        /** The operator would block the drain until a person fixes the cause. */
        REFUSED,
        /** The drain would have to wait for something that can end without a person. */
        WAITS,
        /** The drain succeeds after the operator has copied data. */
        COPIES,
        /** The drain needs failovers at most. */
        FREE,
        /** No pod on the worker is a cluster node. */
        NO_CLUSTER_NODE
    }

    public static DrainForecast of(WorkerSituation s) {
        Decision decision = WorkerPlanner.enter(s, true).get(0);
        if (decision instanceof Decision.Refuse) {
            // a refusal by a safety check is forecast as a wait, because its cause can end by itself. For example, the
            // replicas of a new cluster may not be in sync yet
            boolean mayPass = decision.reason() == Reason.GateRefused || new Trouble(decision.reason(), "").passes();
            return new DrainForecast(
                    s.kubernetesNode(),
                    mayPass ? Outcome.WAITS : Outcome.REFUSED,
                    decision.reason(),
                    decision.message());
        }
        // the simulation of a pod has stopped at a wait, so a real drain would have to wait there too
        Optional<WorkerRehearsal.One> waits = s.stops().stream().findFirst();
        if (waits.isPresent()) {
            Decision end = waits.get().rehearsal().end();
            return new DrainForecast(
                    s.kubernetesNode(),
                    Outcome.WAITS,
                    end.reason(),
                    PodText.about(waits.get().pod(), end.message()));
        }
        Outcome otherwise = s.parts().isEmpty() && !s.ignored().isEmpty() ? Outcome.NO_CLUSTER_NODE : Outcome.FREE;
        return cost(s).orElseGet(() -> free(s.kubernetesNode(), otherwise));
    }

    public static DrainForecast free(String worker, Outcome outcome) {
        return new DrainForecast(worker, outcome, Reason.Planned, "");
    }

    /**
     * Returns the forecast for a drain that has to copy data or move a pod. The message names no sizes, because they
     * would change with each write.
     */
    private static Optional<DrainForecast> cost(WorkerSituation s) {
        List<Trouble> costs =
                s.rehearsed().stream().flatMap(DrainForecast::costs).distinct().toList();
        String message = costs.stream().map(Trouble::message).collect(Collectors.joining("; "));
        return costs.stream()
                .map(Trouble::reason)
                .min(Comparator.naturalOrder())
                .map(reason -> new DrainForecast(s.kubernetesNode(), Outcome.COPIES, reason, message));
    }

    private static Stream<Trouble> costs(WorkerRehearsal.One pod) {
        Stream<Trouble> move = Stream.of(
                        new Trouble(Reason.EvictingPods, "pod " + pod.pod() + " would move to another worker first"))
                .filter(cost -> pod.moves());
        return Stream.concat(move, pod.rehearsal().steps().stream().flatMap(step -> cost(pod.pod(), step).stream()));
    }

    private static Optional<Trouble> cost(String pod, Rehearsal.Foreseen step) {
        if (step.step() instanceof Step.MoveSlots) {
            return Optional.of(new Trouble(
                    Reason.MovingSlots,
                    "the slots of " + pod
                            + " would move to other primaries, which a replica on another worker avoids"));
        }
        return step.to()
                .filter(spare -> step.step() instanceof Step.RecordLoan)
                .map(spare -> new Trouble(
                        Reason.MovingReplicaDuty, "the shard of " + pod + " would be copied to " + spare + " first"));
    }

    /**
     * Turns the forecast into a refusal, because the given problem keeps any maintenance from beginning. A forecast
     * that already predicts a blocked drain keeps its own cause.
     */
    public DrainForecast refusedBy(Trouble trouble) {
        return isHeld() || outcome == Outcome.NO_CLUSTER_NODE
                ? this
                : new DrainForecast(worker, Outcome.REFUSED, trouble.reason(), trouble.message());
    }

    /** Returns the other forecast if it is worse. */
    public DrainForecast orWorse(DrainForecast other) {
        return outcome != Outcome.NO_CLUSTER_NODE && other.outcome.compareTo(outcome) < 0 ? other : this;
    }

    /**
     * Turns the forecast of a blocked drain into a decision: a refusal if a person has to act, and otherwise a wait.
     */
    public Decision hold(String text) {
        return outcome == Outcome.REFUSED ? Decisions.refuse(reason, text) : Decisions.wait(reason, text);
    }

    public DrainForecast saying(String other) {
        return new DrainForecast(worker, outcome, reason, other);
    }

    public boolean isHeld() {
        return outcome == Outcome.REFUSED || outcome == Outcome.WAITS;
    }
}
