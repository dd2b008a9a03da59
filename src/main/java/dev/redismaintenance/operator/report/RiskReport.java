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
 * Adds the conditions {@code ReducedRedundancy} and {@code NodesDiffer}. The status is written before each step, so it names a risk before
 * that arises.
 */
final class RiskReport {
    /** The steps that can decide on a way. The rest of the maintenance is rehearsed before them; other steps change no cost. */
    private static final Set<Step.Kind> DECIDING =
            Set.of(Step.Kind.TakeSnapshot, Step.Kind.RecordLoan, Step.Kind.RecordTransfers, Step.Kind.Handover);

    private RiskReport() {}

    /** @param dryRun the rehearsal, if only the plan was asked for */
    static void entering(
            ConditionList conditions, Situation s, Request request, Decision decision, Optional<Rehearsal> dryRun) {
        Optional<Situation> end = dryRun.map(Rehearsal::last).or(() -> foreseen(s, request, decision));
        end.ifPresentOrElse(
                last -> Remark.add(conditions, ReducedRedundancy, MaintenanceRisks.of(last, true)),
                () -> keep(conditions, ReducedRedundancy, s));
        // a node that is away cannot be compared
        end.filter(last -> last.target().filter(Member::reachable).isPresent())
                .ifPresentOrElse(
                        last -> Remark.add(conditions, NodesDiffer, differences(TakeoverNotes.entering(last))),
                        () -> keep(conditions, NodesDiffer, s));
    }

    /** Returns the situation in maintenance, or empty if this decision tells nothing new about it. */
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

    /** The risks end one by one on the way back. What remains after the restore is a difference, which {@code Restored} names. */
    static void leaving(ConditionList conditions, Situation s, Decision decision) {
        if (s.begun() && !(decision instanceof Decision.Done) && decision.reason() != Reason.CleaningUp) {
            Remark.add(conditions, ReducedRedundancy, MaintenanceRisks.of(s, false));
            Remark.add(conditions, NodesDiffer, differences(TakeoverNotes.leaving(s)));
        }
    }

    /** Quotes what the pods of a worker report, and what is foreseen for those that have not begun. */
    static void ofMachine(ConditionList conditions, WorkerObservation seen, boolean entering) {
        List<Situation> ends = seen.situation().rehearsed().stream()
                .filter(pod -> entering)
                .map(pod -> pod.rehearsal().last())
                .toList();
        Stream<Remark> risks = ends.stream().flatMap(last -> MaintenanceRisks.of(last, true));
        Stream<Remark> differences = ends.stream().flatMap(last -> differences(TakeoverNotes.entering(last)));
        Remark.add(conditions, ReducedRedundancy, Stream.concat(Remark.ofPods(seen, ReducedRedundancy), risks));
        Remark.add(conditions, NodesDiffer, Stream.concat(Remark.ofPods(seen, NodesDiffer), differences));
    }

    private static Stream<Remark> differences(List<TakeoverNotes.Note> notes) {
        return notes.stream()
                .map(note -> new Remark(note.compared() ? Finding.NotAlike : Finding.NotCompared, note.sentence()));
    }
}
