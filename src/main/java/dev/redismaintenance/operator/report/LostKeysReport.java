package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the condition {@code KeysLost}, with one sentence for each pod that has lost keys. A sentence is written once,
 * and stays until the next maintenance starts. Computing it again could erase or change it, because a restarted or
 * second operator pod has not seen the same numbers of keys.
 */
public final class LostKeysReport {
    private static final int MOST_PODS = 10;

    private LostKeysReport() {}

    public static List<PodFindingsAnnotation.Entry> ofPod(NodeMaintenance resource, Situation s, Decision decision) {
        boolean startsAgain = MaintenanceIntent.wants(resource) && decision.reason() == Reason.TakingSnapshot;
        return added(resource, s.remembered().lostKeys().stream().map(LostKeysReport::entry), startsAgain);
    }

    static List<PodFindingsAnnotation.Entry> ofMachine(NodeMaintenance resource, List<NodeMaintenance> pods) {
        return added(
                resource,
                pods.stream().flatMap(LostKeysReport::earlier),
                MaintenanceIntent.wants(resource) && pods.isEmpty());
    }

    static void add(ConditionList conditions, List<PodFindingsAnnotation.Entry> lost) {
        if (!lost.isEmpty()) {
            String message =
                    lost.stream().map(PodFindingsAnnotation.Entry::text).collect(Collectors.joining(". "));
            conditions.add(ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty, message);
        }
    }

    private static List<PodFindingsAnnotation.Entry> added(
            NodeMaintenance resource, Stream<PodFindingsAnnotation.Entry> seen, boolean startsAgain) {
        Stream<PodFindingsAnnotation.Entry> all = startsAgain ? seen : Stream.concat(earlier(resource), seen);
        return PodFindingsAnnotation.firstOfEachPod(all).stream()
                .limit(MOST_PODS)
                .toList();
    }

    private static Stream<PodFindingsAnnotation.Entry> earlier(NodeMaintenance resource) {
        return PodFindingsAnnotation.of(resource, ConditionType.KeysLost, List.of(Finding.RestartedEmpty)).stream();
    }

    private static PodFindingsAnnotation.Entry entry(RememberedFacts.LostKeys lost) {
        return new PodFindingsAnnotation.Entry(
                lost.pod(),
                Finding.RestartedEmpty,
                "Primary " + lost.pod() + " restarted during the maintenance with " + Plural.of(lost.after(), "key")
                        + " instead of " + lost.before()
                        + ", and its replicas copy that state: restore the shard from a backup, unless it is a cache");
    }
}
