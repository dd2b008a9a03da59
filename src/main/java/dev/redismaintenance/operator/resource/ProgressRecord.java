package dev.redismaintenance.operator.resource;

import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records the part of a request's progress that cannot be observed in the cluster. The operator stores the record in an
 * annotation of the NodeMaintenance, before it writes the status and before it takes a step that depends on the record.
 * Decisions read this record and never the status.
 *
 * @param generation the generation of the spec to which the stage applies
 * @param stalledBy why a person has to act
 * @param texts the facts that have a value, such as a name or a time
 */
public record ProgressRecord(
        long generation, MaintenanceStage stage, Optional<Reason> stalledBy, Set<Fact> facts, Map<Text, String> texts) {

    public static final ProgressRecord NONE =
            new ProgressRecord(-1, MaintenanceStage.PENDING, Optional.empty(), Set.of(), Map.of());

    /** The yes-or-no facts about the pod or the worker of a request. */
    public enum Fact {
        /** The pod has left its worker. */
        LEFT,
        /**
         * The pod has moved off the worker that is in maintenance, and serves normally on another one. The operator has
         * not yet taken it out of service to move it back.
         */
        SERVES,
        /** The node was a replica at the last observation. */
        REPLICA,
        /**
         * The operator may already have sent {@code CLUSTER FAILOVER}, so a restarted operator must expect its effect.
         */
        FAILOVER,
        /** A PodDisruptionBudget refuses the eviction of the pod. */
        BUDGET,
        /**
         * The node has its role, slots and settings back, or is deliberately left as it is. Only the cleanup may
         * remain: removing the pod's label and the record of the old roles.
         */
        RESTORED,
        /**
         * The maintenance of one of the worker's pods has begun, or the operator has allowed the worker to shut down.
         */
        CLOSED,
        /** Somebody has uncordoned the worker. */
        UNCORDONED,
        /** The maintenance of the worker has begun to end. */
        LEAVING,
        /**
         * The maintenance of the worker has ended after it had really changed something, unlike one that never began.
         */
        UNDONE
    }

    /** The facts that have a value. */
    public enum Text {
        /**
         * The name of the snapshot, which records the roles, slots and settings to restore. With this name, the
         * operator notices if somebody deletes the snapshot.
         */
        SNAPSHOT,
        /** When the pod went into maintenance. */
        SINCE,
        /** When the node was first seen without slots. */
        SLOTLESS,
        /** When the node was promoted during its maintenance. */
        PROMOTED,
        /** The servers that have not saved since slots moved, as {@link PendingSavesText} writes them. */
        UNSAVED,
        /** The pods of the worker that have no NodeMaintenance yet, separated by commas. */
        PENDING,
        /**
         * The worker on which the pod last ran. It is needed only for a second maintenance of the same pod that an
         * earlier operator version began, because that version recorded its worker only in the status.
         */
        LAST_WORKER
    }

    public ProgressRecord {
        facts = Set.copyOf(facts);
        texts = Map.copyOf(texts);
    }

    /** Returns the facts that are mapped to true. */
    public static Set<Fact> holding(Map<Fact, Boolean> answers) {
        return answers.keySet().stream().filter(answers::get).collect(Collectors.toSet());
    }

    /** Returns the entries whose value is present and not empty. */
    public static Map<Text, String> present(Map<Text, Optional<String>> values) {
        Map<Text, String> texts = new EnumMap<>(Text.class);
        values.forEach((name, value) -> value.filter(text -> !text.isEmpty()).ifPresent(text -> texts.put(name, text)));
        return texts;
    }

    public boolean is(Fact fact) {
        return facts.contains(fact);
    }

    public Optional<String> get(Text name) {
        return Optional.ofNullable(texts.get(name));
    }

    public Optional<Instant> time(Text name) {
        return get(name).filter(TimeText::isTime).map(Instant::parse);
    }

    public List<String> pending() {
        return get(Text.PENDING).map(pods -> List.of(pods.split(","))).orElse(List.of());
    }
}
