package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.EvictionsAnnotation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReadyConditionGuard;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the operator evicts a pod now. The maintenance of the pod's worker asks for evictions in its
 * {@link EvictionsAnnotation}. This is a pure function.
 */
record PodEvictionDecider(PodDecisionInput wish) {

    /**
     * Returns a decision to evict the pod if it serves nothing any more, and the maintenance of its worker has asked
     * for the eviction. The cluster must be able to do without this one pod. The other pods of the worker are assumed
     * to keep running.
     */
    Decision insteadOf(Decision decided) {
        Situation s = wish.situation();
        boolean rests = decided.reason() == Reason.InMaintenance || decided.reason() == Reason.WaitingForRelease;
        Optional<EvictionRecord> due =
                notes().stream().filter(note -> isOfPod(note) && isDue(note)).findFirst();
        if (!rests || s.servesElsewhere() || due.isEmpty()) {
            return decided;
        }
        Request move = wish.seen().request(wish.now()).in(MaintenanceScope.MOVE);
        Decision alone = ReadyConditionGuard.apply(EnterPlanner.decide(s, move), s, move);
        if (alone.reason() != Reason.WaitingForRelease) {
            return alone.holds() ? alone : decided;
        }
        EvictionRecord note = due.get();
        String why = switch (note.purpose()) {
            case RETURN -> "it can return to worker %s; it ran there before";
            case MOVE -> "it serves nothing and must move to another worker, because its shard has no copy outside %s";
            default -> "it is in maintenance, and all pods must leave worker %s";
        };
        return new Decision.Act(
                new Step.EvictPod(note.pod(), note.uid(), note.purpose()),
                alone.reason(),
                "evicting pod " + note.pod() + ": "
                        + why.formatted(wish.asked().worker().orElseThrow()),
                alone.gates());
    }

    /**
     * Returns whether another pod of the worker was evicted for the same purpose and is still starting. The
     * PodDisruptionBudget may allow the next eviction once that pod is ready.
     */
    boolean awaitsStart(Purpose purpose) {
        return notes().stream()
                .filter(note -> note.purpose() == purpose && !isOfPod(note))
                .anyMatch(note -> {
                    Optional<PodFacts> pod =
                            Optional.ofNullable(wish.seen().pods().get(note.pod()));
                    // Give up sooner on a replacement pod that is not scheduled. If it fits on no other worker, it
                    // never starts, and the PodDisruptionBudget never allows the next eviction.
                    boolean unscheduled = purpose == Purpose.EMPTY
                            && pod.filter(p -> p.kubernetesNode().isEmpty()).isPresent();
                    return pod.filter(p -> !p.terminating()
                                            && (p.ready() || p.uid().equals(note.uid())))
                                    .isEmpty()
                            && note.age()
                                            .compareTo(
                                                    unscheduled
                                                            ? EvictionPolicy.BUDGET_TIME
                                                            : EvictionPolicy.START_TIMEOUT)
                                    < 0;
                });
    }

    private List<EvictionRecord> notes() {
        return wish.asked().root().evictions(wish.now());
    }

    private boolean isOfPod(EvictionRecord note) {
        return wish.situation()
                .pod()
                .filter(pod -> pod.uid().equals(note.uid()) && !pod.terminating())
                .isPresent();
    }

    /**
     * Returns whether an eviction that is listed in an annotation of the worker's NodeMaintenance still matches its
     * spec. The annotation alone is not trusted, because it stays when the spec changes, and because people can edit
     * it.
     */
    private boolean isDue(EvictionRecord note) {
        MaintenanceRequest worker = wish.asked().root();
        boolean givenUp = notes().stream().anyMatch(other -> other.purpose() == Purpose.GIVEN_UP);
        boolean enters = worker.wants() && !worker.dryRun() && !givenUp;
        boolean returns = givenUp || (!worker.wants() && worker.spec().getEvictPods() != EvictPods.Never);
        return switch (note.purpose()) {
            case RETURN -> returns && worker.state().goingHome().contains(note.uid());
            case EMPTY -> enters && worker.spec().getEvictPods() == EvictPods.Always;
            case MOVE ->
                enters
                        && wish.asked().scope() == MaintenanceScope.MOVE
                        && !EvictionPolicy.isLeftToDrain(note, worker.automatic());
            case GIVEN_UP -> false;
        };
    }
}
