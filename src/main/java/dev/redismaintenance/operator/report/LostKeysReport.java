package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Remembered.LostKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the condition {@code KeysLost}. It has one sentence for each pod, and the first one stays until the next maintenance starts: a new
 * operator process has not seen the loss, and a second one has seen other numbers.
 */
final class LostKeysReport {
    private static final String RESTARTED = " restarted during the maintenance with ";
    private static final int MOST_PODS = 10;

    private LostKeysReport() {}

    /** @param startsAgain a new maintenance of the same resource is about to begin */
    static void ofPod(ConditionList conditions, List<LostKeys> lost, boolean startsAgain) {
        add(conditions, lost.stream().map(LostKeysReport::sentence), startsAgain);
    }

    static void ofMachine(ConditionList conditions, List<NodeMaintenance> pods, boolean entering) {
        Stream<String> reported = pods.stream()
                .flatMap(pod -> ConditionList.find(pod, ConditionType.KeysLost).stream())
                .flatMap(ConditionList::sentences);
        add(conditions, reported, entering && pods.isEmpty());
    }

    private static void add(ConditionList conditions, Stream<String> seen, boolean startsAgain) {
        Stream<String> earlier = conditions.before(ConditionType.KeysLost).filter(c -> !startsAgain).stream()
                .flatMap(ConditionList::sentences);
        Map<String, String> byPod = new LinkedHashMap<>();
        Stream.concat(earlier, seen).forEach(sentence -> byPod.putIfAbsent(sentence.split(RESTARTED, 2)[0], sentence));
        if (!byPod.isEmpty()) {
            String message = byPod.values().stream().limit(MOST_PODS).collect(Collectors.joining(". "));
            conditions.add(ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty, message);
        }
    }

    private static String sentence(LostKeys lost) {
        return "Primary " + lost.pod() + RESTARTED + Plural.of(lost.after(), "key") + " instead of " + lost.before()
                + ", and its replicas copy that state: restore the shard from a backup, unless it is a cache";
    }
}
