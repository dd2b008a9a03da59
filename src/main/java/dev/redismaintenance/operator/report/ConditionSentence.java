package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One sentence of a condition that may have several, such as {@code ReducedRedundancy} or {@code ClientsAffected}. */
record ConditionSentence(Finding kind, String sentence) {
    private static final int MOST_SENTENCES = 12;

    /** Returns the messages that the maintenances of a worker's pods have in the condition of this type. */
    static Stream<ConditionSentence> ofPods(WorkerObservation worker, ConditionType type) {
        return worker.children().stream()
                .flatMap(pod -> ConditionList.find(pod, type).stream())
                .flatMap(reported ->
                        Finding.of(reported).map(kind -> new ConditionSentence(kind, reported.getMessage())).stream());
    }

    /**
     * Adds the condition if there is at least one remark. The most serious remark comes first in the message, and
     * determines the reason of the condition.
     */
    static void add(ConditionList conditions, ConditionType type, Stream<ConditionSentence> remarks) {
        List<ConditionSentence> worstFirst =
                remarks.sorted(Comparator.comparing(ConditionSentence::kind)).toList();
        if (!worstFirst.isEmpty()) {
            Finding worst = worstFirst.get(0).kind();
            ConditionStatus status =
                    worst == Finding.ClientsNotChecked ? ConditionStatus.Unknown : ConditionStatus.True;
            // The pods of a worker often report the same risk, each among other sentences.
            Stream<String> sentences = worstFirst.stream()
                    .flatMap(remark -> MessageText.sentences(remark.sentence()))
                    .distinct();
            conditions.add(type, status, worst, sentences.limit(MOST_SENTENCES).collect(Collectors.joining(". ")));
        }
    }
}
