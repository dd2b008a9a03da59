package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.Step;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the evictions that the maintenance of a worker has requested in an annotation of that maintenance. The value
 * is a comma-separated list of {@code PURPOSE/POD/UID/TIME}. The annotation survives the deletion of the pods'
 * NodeMaintenances and a restart of the operator.
 */
public final class EvictionsAnnotation {
    public static final String ANNOTATION = "redis-maintenance.dev/evicted";
    private static final int PARTS = 4;

    private EvictionsAnnotation() {}

    static List<EvictionRecord> read(String text, Instant now) {
        return Arrays.stream(text.split(","))
                .flatMap(entry -> parse(entry.strip().split("/"), now).stream())
                .toList();
    }

    /** Returns the value of the annotation with these evictions added, or renewed, with the time {@code now}. */
    public static String with(NodeMaintenance resource, List<Step.EvictPod> evictions, Instant now) {
        List<String> prefixes = evictions.stream()
                .map(e -> e.purpose() + "/" + e.pod() + "/" + e.uid() + "/")
                .toList();
        Stream<String> others = Arrays.stream(text(resource).split(","))
                .filter(entry -> !entry.isEmpty() && prefixes.stream().noneMatch(entry::startsWith));
        return Stream.concat(others, prefixes.stream().map(prefix -> prefix + TimeText.of(now)))
                .collect(Collectors.joining(","));
    }

    static String text(NodeMaintenance resource) {
        return MaintenanceIntent.annotation(resource, ANNOTATION).orElse("");
    }

    /**
     * Parses one entry. An entry is ignored if a person has made it unreadable, or if only an earlier version knows its
     * purpose.
     */
    private static Optional<EvictionRecord> parse(String[] parts, Instant now) {
        if (parts.length != PARTS) {
            return Optional.empty();
        }
        try {
            return Optional.of(new EvictionRecord(
                    parts[1], Purpose.valueOf(parts[0]), parts[2], Duration.between(Instant.parse(parts[3]), now)));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
