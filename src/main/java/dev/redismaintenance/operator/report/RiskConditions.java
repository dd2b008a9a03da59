package dev.redismaintenance.operator.report;

import static dev.redismaintenance.api.ConditionType.NodesDiffer;
import static dev.redismaintenance.api.ConditionType.ReducedRedundancy;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import dev.redismaintenance.plan.replica.TakeoverNotes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds the conditions {@code ReducedRedundancy} and {@code NodesDiffer} to a NodeMaintenance. They warn that the
 * cluster survives fewer failures, or that the node which takes over is set up differently. The status is written
 * before each step, so the user sees a risk before the step causes it.
 */
final class RiskConditions {
    /**
     * The steps that settle how a node is taken out of service, for example by failover or by slot migration. Before
     * each of them, the operator simulates the rest of the maintenance to predict its risks.
     */
    private static final Set<Step.Kind> DECIDING =
            Set.of(Step.Kind.TakeSnapshot, Step.Kind.RecordLoan, Step.Kind.RecordTransfers, Step.Kind.Handover);

    private RiskConditions() {}

    /**
     * Adds the conditions while a pod is on its way into maintenance.
     *
     * @param dryRun the simulated steps, if the maintenance is a dry run
     */
    static void entering(
            ConditionList conditions, Situation s, Request request, Decision decision, Optional<Rehearsal> dryRun) {
        Optional<Situation> end = dryRun.map(Rehearsal::last).or(() -> foreseen(s, request, decision));
        // The earlier text predicted a shard without this pod, so it must not be kept once the pod is back in its
        // shard.
        end.or(() -> Optional.of(s).filter(MaintenanceRisks::isCopyElsewhere))
                .ifPresentOrElse(
                        last -> ConditionSentence.add(conditions, ReducedRedundancy, MaintenanceRisks.of(last, true)),
                        () -> keep(conditions, ReducedRedundancy, s));
        // The server's setup cannot be compared with that of other nodes while it is unreachable, so keep NodesDiffer
        // as it was.
        end.filter(last -> last.target().filter(Member::reachable).isPresent())
                .ifPresentOrElse(
                        last -> ConditionSentence.add(
                                conditions, NodesDiffer, differences(TakeoverNotes.entering(last))),
                        () -> keep(conditions, NodesDiffer, s));
    }

    /**
     * Returns the situation that the cluster will be in once the pod is in maintenance. Returns empty if this decision
     * tells nothing new about that situation.
     */
    private static Optional<Situation> foreseen(Situation s, Request request, Decision decision) {
        if (decision instanceof Decision.Act act && DECIDING.contains(act.step().kind())) {
            return Optional.of(Rehearsal.of(s, request, true).last());
        }
        return Optional.of(s)
                .filter(reached -> decision instanceof Decision.Done || decision.reason() == Reason.WaitingForRelease);
    }

    private static void keep(ConditionList conditions, ConditionType type, Situation s) {
        conditions.before(type).filter(c -> s.begun()).ifPresent(conditions::keep);
    }

    /**
     * Updates the risk conditions while a pod returns to service. Both are dropped when the restore is complete. If
     * roles, slots or settings then still differ from those before the maintenance, the condition {@code Restored} says
     * so.
     */
    static void leaving(ConditionList conditions, Situation s, Decision decision) {
        if (s.begun() && !(decision instanceof Decision.Done) && decision.reason() != Reason.CleaningUp) {
            ConditionSentence.add(conditions, ReducedRedundancy, MaintenanceRisks.of(s, false));
            ConditionSentence.add(conditions, NodesDiffer, differences(TakeoverNotes.leaving(s)));
        }
    }

    /**
     * Adds the conditions for the maintenance of a worker. They quote the conditions of the worker's pods, and have the
     * predicted risks for pods whose maintenance has not begun.
     */
    static void ofMachine(ConditionList conditions, WorkerObservation seen, boolean entering) {
        List<Situation> ends = seen.situation().rehearsed().stream()
                .filter(pod -> entering)
                .map(pod -> pod.rehearsal().last())
                .toList();
        Stream<ConditionSentence> risks = ends.stream().flatMap(last -> MaintenanceRisks.of(last, true));
        Stream<ConditionSentence> differences =
                ends.stream().flatMap(last -> differences(TakeoverNotes.entering(last)));
        ConditionSentence.add(
                conditions, ReducedRedundancy, Stream.concat(ConditionSentence.ofPods(seen, ReducedRedundancy), risks));
        ConditionSentence.add(
                conditions, NodesDiffer, Stream.concat(ConditionSentence.ofPods(seen, NodesDiffer), differences));
    }

    private static Stream<ConditionSentence> differences(List<TakeoverNotes.Note> notes) {
        return notes.stream()
                .map(note -> new ConditionSentence(
                        note.compared() ? Finding.NotAlike : Finding.NotCompared, note.sentence()));
    }
}
