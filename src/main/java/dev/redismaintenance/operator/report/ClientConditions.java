package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.client.ClientEffects;
import dev.redismaintenance.plan.client.ClientEffects.Effect;
import dev.redismaintenance.plan.client.StaleClients;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds two conditions about the applications that use Redis: {@code StaleClients} names clients with an outdated slot
 * map, and {@code ClientsAffected} says what the maintenance means for the connected clients.
 */
final class ClientConditions {
    private ClientConditions() {}

    static void ofPod(ConditionList conditions, Situation s, PodDecision decided, boolean entering) {
        stale(conditions, s, decided.staleClients());
        boolean underWay = entering || (s.begun() && !(decided.decision() instanceof Decision.Done));
        List<Effect> effects = decided.rehearsal()
                .map(dryRun -> ClientEffects.foreseen(s, dryRun.last(), entering))
                .orElseGet(() -> underWay ? ClientEffects.of(s) : List.of());
        ConditionSentence.add(
                conditions, ConditionType.ClientsAffected, effects.stream().map(ClientConditions::remark));
    }

    private static void stale(ConditionList conditions, Situation s, StaleClients found) {
        Optional<Condition> before = conditions.before(ConditionType.StaleClients);
        if (found instanceof StaleClients.Found clients) {
            conditions.add(ConditionType.StaleClients, ConditionStatus.True, Finding.OldSlotMap, clients.message());
        } else if (found instanceof StaleClients.NotChecked unknown
                && before.filter(ClientConditions::isTrue).isEmpty()) {
            conditions.add(
                    ConditionType.StaleClients,
                    ConditionStatus.Unknown,
                    Finding.ClientsNotChecked,
                    "Clients are not checked: " + unknown.cause());
        } else if (found instanceof StaleClients.None) {
            before.filter(named -> isTrue(named) && restartedSince(s, named)).ifPresent(conditions::keep);
        } else if (!(found instanceof StaleClients.NotSought)) {
            before.ifPresent(conditions::keep);
        }
    }

    /**
     * Returns whether the server has restarted since the condition reported clients with an outdated slot map. Such
     * clients keep trying the server's old address. Their absence from the restarted server therefore does not prove
     * that they have recovered.
     */
    private static boolean restartedSince(Situation s, Condition named) {
        return TimeText.isTime(named.getLastTransitionTime())
                && s.pod()
                        .flatMap(pod -> pod.reach().started())
                        .filter(started -> started.isAfter(Instant.parse(named.getLastTransitionTime())))
                        .isPresent();
    }

    /**
     * Adds the conditions for the maintenance of a worker. They quote the conditions of the worker's pods. In a dry
     * run, they also have the predicted effects for pods whose maintenance has not begun.
     */
    static void ofMachine(ConditionList conditions, NodeMaintenance resource, WorkerObservation seen) {
        List<ConditionSentence> stale =
                ConditionSentence.ofPods(seen, ConditionType.StaleClients).toList();
        List<ConditionSentence> named =
                stale.stream().filter(pod -> pod.kind() == Finding.OldSlotMap).toList();
        ConditionSentence.add(
                conditions,
                ConditionType.StaleClients,
                named.isEmpty() ? stale.stream().limit(1) : named.stream());
        Stream<Effect> foreseen = seen.situation().rehearsed().stream()
                .filter(pod ->
                        MaintenanceIntent.dryRun(resource) && seen.ahead().containsKey(pod.pod()))
                .flatMap(pod -> ClientEffects.foreseen(
                        seen.ahead().get(pod.pod()).situation(),
                        pod.rehearsal().last(),
                        MaintenanceIntent.wants(resource))
                        .stream());
        Stream<ConditionSentence> reported = ConditionSentence.ofPods(seen, ConditionType.ClientsAffected);
        ConditionSentence.add(
                conditions,
                ConditionType.ClientsAffected,
                Stream.concat(reported, foreseen.map(ClientConditions::remark)));
    }

    private static ConditionSentence remark(Effect effect) {
        return new ConditionSentence(Finding.valueOf(effect.kind().name()), effect.sentence());
    }

    private static boolean isTrue(Condition condition) {
        return condition.getStatus() == ConditionStatus.True;
    }
}
