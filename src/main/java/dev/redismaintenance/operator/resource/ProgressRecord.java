package dev.redismaintenance.operator.resource;

import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How far a request has come, as far as the cluster cannot show that. It is stored in an annotation of the NodeMaintenance, before the
 * status and before the step that depends on it. Decisions read it, and never the status.
 *
 * @param generation that of the spec to which the stage applies
 * @param stalledBy why a person has to act
 * @param texts the facts that have a value
 */
public record ProgressRecord(
        long generation, Stage stage, Optional<Reason> stalledBy, Set<Fact> facts, Map<Text, String> texts) {

    public static final ProgressRecord NONE =
            new ProgressRecord(-1, Stage.PENDING, Optional.empty(), Set.of(), Map.of());

    /** What holds for the pod or the worker of a request. */
    public enum Fact {
        /** The pod has left its worker. */
        LEFT,
        /** The pod has left its worker, and is not closed for its return. */
        SERVES,
        /** The node was a replica at the last observation. */
        REPLICA,
        /** A failover may have been requested. */
        FAILOVER,
        /** A PodDisruptionBudget refuses the eviction of the pod. */
        BUDGET,
        /** The node is restored, or stays as it is on purpose. Only the label and the snapshot may be left. */
        RESTORED,
        /** A pod of the worker has begun, or the worker was released. */
        CLOSED,
        /** Somebody has uncordoned the worker. */
        UNCORDONED,
        /** The maintenance of the worker has begun to end. */
        LEAVING,
        /** The maintenance of the worker has ended, and had something to undo. */
        UNDONE
    }

    /** The facts that have a value. */
    public enum Text {
        /** The name of the snapshot to restore from. It shows that somebody has deleted that snapshot. */
        SNAPSHOT,
        /** When the pod was closed. */
        SINCE,
        /** When the node was first seen without slots. */
        SLOTLESS,
        /** When the node was promoted during its maintenance. */
        PROMOTED,
        /** The pods of the worker that have no NodeMaintenance yet, separated by commas. */
        PENDING,
        /** Where the pod ran last. Only an earlier version needs it, which did not note the worker of a joined request. */
        LAST_WORKER
    }

    public ProgressRecord {
        facts = Set.copyOf(facts);
        texts = Map.copyOf(texts);
    }

    /** Returns the facts that hold. */
    public static Set<Fact> holding(Map<Fact, Boolean> answers) {
        return answers.keySet().stream().filter(answers::get).collect(Collectors.toSet());
    }

    /** Returns the texts that exist. */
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
