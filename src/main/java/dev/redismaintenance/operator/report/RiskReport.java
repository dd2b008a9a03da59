package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.observe.MachineObservation;
import dev.redismaintenance.operator.report.Risks.Risk;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the condition {@code ReducedRedundancy}. The status is written before each step, so it names a cost before that arises. */
final class RiskReport {
    /** The steps that can decide on a way. The rest of the maintenance is rehearsed before them; other steps change no cost. */
    private static final Set<Step.Kind> DECIDING =
            Set.of(Step.Kind.TakeSnapshot, Step.Kind.RecordLoan, Step.Kind.RecordTransfers, Step.Kind.Handover);

    private static final String SEPARATOR = ". ";
    private static final int MOST_SENTENCES = 12;

    private RiskReport() {}

    /** @param dryRun the rehearsal, if only the plan was asked for */
    static void entering(ConditionList conditions, Situation s, Request request, Decision decision, Optional<Rehearsal> dryRun) {
        if (dryRun.isPresent()) {
            add(conditions, Risks.of(dryRun.get().last(), true));
        } else if (decision instanceof Decision.Act act && DECIDING.contains(act.step().kind())) {
            add(conditions, Risks.of(Rehearsal.of(s, request, true).last(), true));
        } else if (decision instanceof Decision.Done || decision.reason() == Reason.WaitingForRelease) {
            add(conditions, Risks.of(s, true));
        } else if (s.begun()) {
            conditions.before(ConditionType.ReducedRedundancy).ifPresent(conditions::keep);
        }
    }

    /** The costs end one by one on the way back. What remains after the restore is a difference, which {@code Restored} names. */
    static void leaving(ConditionList conditions, Situation s, Decision decision) {
        if (s.begun() && !(decision instanceof Decision.Done) && decision.reason() != Reason.CleaningUp) {
            add(conditions, Risks.of(s, false));
        }
    }

    /** Joins what the pods of a worker report, and what is foreseen for those that have not begun. */
    static void ofMachine(ConditionList conditions, MachineObservation seen, boolean entering) {
        Stream<Risk> foreseen = seen.situation().ahead().filter(ahead -> entering).stream()
                .flatMap(ahead -> ahead.parts().stream())
                .flatMap(pod -> Risks.of(pod.rehearsal().last(), true).stream());
        add(conditions, Stream.concat(seen.children().stream().flatMap(RiskReport::reported), foreseen).toList());
    }

    private static Stream<Risk> reported(NodeMaintenance pod) {
        Optional<Condition> condition = ConditionList.find(pod, ConditionType.ReducedRedundancy);
        return condition.stream()
                .flatMap(c -> Stream.of(Finding.values())
                        .filter(kind -> kind.name().equals(c.getReason()))
                        .flatMap(kind -> sentences(c.getMessage()).map(sentence -> new Risk(kind, sentence))));
    }

    private static Stream<String> sentences(String message) {
        return Stream.of(message.split("\\. "));
    }

    private static void add(ConditionList conditions, List<Risk> risks) {
        List<Risk> worstFirst = risks.stream().sorted(Comparator.comparing(Risk::kind)).toList();
        if (!worstFirst.isEmpty()) {
            String message =
                    worstFirst.stream().map(Risk::sentence).distinct().limit(MOST_SENTENCES).collect(Collectors.joining(SEPARATOR));
            conditions.add(ConditionType.ReducedRedundancy, ConditionStatus.True, worstFirst.get(0).kind(), message);
        }
    }
}
