package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.plan.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The conditions of one status, each with the time at which its status last changed. */
public final class ConditionList {
    /** The API server reads an applied status as YAML, which refuses these or takes them for line breaks; a user's reason may have them. */
    private static final Pattern NOT_YAML = Pattern.compile("[\\x7f-\\x9f\\p{Zl}\\p{Zp}\\x{fffe}\\x{ffff}]");

    private final List<Condition> previous;
    private final Long generation;
    private final String now;
    private final List<Condition> conditions = new ArrayList<>();

    /** Begins the conditions of the resource's next status. */
    public ConditionList(NodeMaintenance resource, String now) {
        this.previous = resource.getStatus() == null ? List.of() : resource.getStatus().getConditions();
        this.generation = resource.getMetadata().getGeneration();
        this.now = now;
    }

    public static Optional<Condition> find(List<Condition> conditions, ConditionType type) {
        return conditions.stream().filter(c -> c.getType().equals(type.name())).findFirst();
    }

    /** What the status says; nothing where there is none yet. */
    public static Optional<Condition> find(NodeMaintenance m, ConditionType type) {
        return Optional.ofNullable(m.getStatus()).flatMap(status -> find(status.getConditions(), type));
    }

    /** Does this Ready say how a maintenance has ended? */
    public static boolean tellsTheEnd(Condition ready) {
        return Stream.of(Reason.Restored, Reason.OpenedWithoutRestore, Reason.EndedElsewhere).map(Reason::name).anyMatch(ready.getReason()::equals);
    }

    public Optional<Condition> before(ConditionType type) {
        return find(previous, type);
    }

    public void add(ConditionType type, ConditionStatus status, Enum<?> reason, String message) {
        String since = before(type).filter(c -> c.getStatus() == status).map(Condition::getLastTransitionTime).orElse(now);
        conditions.add(new Condition(type, status, generation, since, reason.name(), storable(message)));
    }

    public static String storable(String message) {
        return NOT_YAML.matcher(message).replaceAll("\ufffd");
    }

    /** As it was: for what cannot be looked at any more. */
    public void keep(Condition condition) {
        conditions.add(new Condition(ConditionType.valueOf(condition.getType()), condition.getStatus(), generation,
                condition.getLastTransitionTime(), condition.getReason(), condition.getMessage()));
    }

    public List<Condition> list() {
        return List.copyOf(conditions);
    }
}
