package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.PodFindings;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the condition {@code KeysLost}, with one sentence for each pod that has lost keys. The first sentence about a
 * pod stays until the next maintenance starts. It is never computed again, because a restarted operator process has not
 * seen the loss, and a second operator process may have seen other numbers of keys.
 */
public final class LostKeysReport {
    private static final int MOST_PODS = 10;

    private LostKeysReport() {}

    public static List<PodFindings.Entry> ofPod(NodeMaintenance resource, Situation s, Decision decision) {
        boolean startsAgain = Intent.wants(resource) && decision.reason() == Reason.TakingSnapshot;
        return added(resource, s.remembered().lostKeys().stream().map(LostKeysReport::entry), startsAgain);
    }

    static List<PodFindings.Entry> ofMachine(NodeMaintenance resource, List<NodeMaintenance> pods) {
        return added(
                resource, pods.stream().flatMap(LostKeysReport::earlier), Intent.wants(resource) && pods.isEmpty());
    }

    static void add(ConditionList conditions, List<PodFindings.Entry> lost) {
        if (!lost.isEmpty()) {
            String message = lost.stream().map(PodFindings.Entry::text).collect(Collectors.joining(". "));
            conditions.add(ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty, message);
        }
    }

    private static List<PodFindings.Entry> added(
            NodeMaintenance resource, Stream<PodFindings.Entry> seen, boolean startsAgain) {
        Stream<PodFindings.Entry> all = startsAgain ? seen : Stream.concat(earlier(resource), seen);
        return PodFindings.firstOfEachPod(all).stream().limit(MOST_PODS).toList();
    }

    private static Stream<PodFindings.Entry> earlier(NodeMaintenance resource) {
        return PodFindings.of(resource, ConditionType.KeysLost, List.of(Finding.RestartedEmpty)).stream();
    }

    private static PodFindings.Entry entry(Remembered.LostKeys lost) {
        return new PodFindings.Entry(
                lost.pod(),
                Finding.RestartedEmpty,
                "Primary " + lost.pod() + " restarted during the maintenance with " + Plural.of(lost.after(), "key")
                        + " instead of " + lost.before()
                        + ", and its replicas copy that state: restore the shard from a backup, unless it is a cache");
    }
}
