package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.client.ClientEffects;
import dev.redismaintenance.plan.client.ClientEffects.Effect;
import dev.redismaintenance.plan.client.StaleClients;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the conditions {@code StaleClients} and {@code ClientsAffected}. */
final class ClientReport {
    private static final String SEPARATOR = ". ";
    private static final int MOST_SENTENCES = 12;

    private ClientReport() {}

    static void ofPod(ConditionList conditions, Situation s, PodDecision decided, boolean entering) {
        stale(conditions, s, decided.staleClients());
        if (decided.rehearsal().isPresent()) {
            affected(
                    conditions,
                    ClientEffects.foreseen(s, decided.rehearsal().get().last(), entering).stream());
        } else if (entering || (s.begun() && !(decided.decision() instanceof Decision.Done))) {
            affected(conditions, ClientEffects.of(s).stream());
        }
    }

    private static void stale(ConditionList conditions, Situation s, StaleClients found) {
        Optional<Condition> before = conditions.before(ConditionType.StaleClients);
        if (found instanceof StaleClients.Found clients) {
            conditions.add(ConditionType.StaleClients, ConditionStatus.True, Finding.OldSlotMap, clients.message());
        } else if (found instanceof StaleClients.NotChecked unknown
                && before.filter(ClientReport::isTrue).isEmpty()) {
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

    /** A stale client goes on trying the old address, so the silence at a restarted server does not show that it has recovered. */
    private static boolean restartedSince(Situation s, Condition named) {
        return TimeText.isTime(named.getLastTransitionTime())
                && s.pod()
                        .flatMap(pod -> pod.reach().started())
                        .filter(started -> started.isAfter(Instant.parse(named.getLastTransitionTime())))
                        .isPresent();
    }

    /** Quotes what the pods of a worker report, and what a dry run foresees for those that have not begun. */
    static void ofMachine(ConditionList conditions, NodeMaintenance resource, WorkerObservation seen) {
        List<Condition> stale = reported(seen, ConditionType.StaleClients).toList();
        List<Condition> named = stale.stream().filter(ClientReport::isTrue).toList();
        if (named.isEmpty()) {
            stale.stream()
                    .findFirst()
                    .ifPresent(unknown -> conditions.add(
                            ConditionType.StaleClients,
                            ConditionStatus.Unknown,
                            Finding.ClientsNotChecked,
                            unknown.getMessage()));
        } else {
            conditions.add(
                    ConditionType.StaleClients,
                    ConditionStatus.True,
                    Finding.OldSlotMap,
                    joined(named.stream().map(Condition::getMessage)));
        }
        Stream<Effect> foreseen = seen.situation().rehearsed().stream()
                .filter(pod -> Intent.dryRun(resource) && seen.ahead().containsKey(pod.pod()))
                .flatMap(pod -> ClientEffects.foreseen(
                        seen.ahead().get(pod.pod()).situation(), pod.rehearsal().last(), Intent.wants(resource))
                        .stream());
        affected(
                conditions,
                Stream.concat(reported(seen, ConditionType.ClientsAffected).flatMap(ClientReport::effects), foreseen));
    }

    private static Stream<Condition> reported(WorkerObservation seen, ConditionType type) {
        return seen.children().stream().flatMap(pod -> ConditionList.find(pod, type).stream());
    }

    private static Stream<Effect> effects(Condition reported) {
        return Stream.of(ClientEffects.Kind.values())
                .filter(kind -> kind.name().equals(reported.getReason()))
                .map(kind -> new Effect(kind, reported.getMessage()));
    }

    private static void affected(ConditionList conditions, Stream<Effect> effects) {
        List<Effect> worstFirst =
                effects.sorted(Comparator.comparing(Effect::kind)).toList();
        if (!worstFirst.isEmpty()) {
            Finding worst = Finding.valueOf(worstFirst.get(0).kind().name());
            conditions.add(
                    ConditionType.ClientsAffected,
                    worst == Finding.ClientsNotChecked ? ConditionStatus.Unknown : ConditionStatus.True,
                    worst,
                    joined(worstFirst.stream().map(Effect::sentence)));
        }
    }

    private static String joined(Stream<String> sentences) {
        return sentences.distinct().limit(MOST_SENTENCES).collect(Collectors.joining(SEPARATOR));
    }

    private static boolean isTrue(Condition condition) {
        return condition.getStatus() == ConditionStatus.True;
    }
}
