package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the evictions that a NodeMaintenance has requested in an annotation, as a comma-separated list of {@code PURPOSE/POD/UID/TIME}.
 * The annotation outlives the NodeMaintenances of the pods and the operator process.
 */
public final class EvictionNotes {
    public static final String ANNOTATION = "redis-maintenance.dev/evicted";
    private static final int PARTS = 4;

    private EvictionNotes() {}

    public static List<EvictionRecord> read(NodeMaintenance resource, Instant now) {
        return Arrays.stream(text(resource).split(","))
                .flatMap(entry -> parse(entry.strip().split("/"), now).stream())
                .toList();
    }

    /** Returns the annotation with this eviction added. A repeated request keeps the time of the first. */
    public static String with(NodeMaintenance resource, String pod, String uid, Purpose purpose, Instant now) {
        return with(text(resource), pod, uid, purpose, now);
    }

    /** Adds an entry to an annotation that is newer than the resource. */
    public static String with(String before, String pod, String uid, Purpose purpose, Instant now) {
        String prefix = prefix(pod, uid, purpose);
        return Arrays.stream(before.split(",")).anyMatch(entry -> entry.startsWith(prefix))
                ? before
                : Stream.of(before, prefix + TimeText.of(now))
                        .filter(entry -> !entry.isEmpty())
                        .collect(Collectors.joining(","));
    }

    /** Returns the annotation with this eviction at the present time. */
    public static String renewed(String before, String pod, String uid, Purpose purpose, Instant now) {
        String others = Arrays.stream(before.split(","))
                .filter(entry -> !entry.startsWith(prefix(pod, uid, purpose)))
                .collect(Collectors.joining(","));
        return with(others, pod, uid, purpose, now);
    }

    private static String prefix(String pod, String uid, Purpose purpose) {
        return purpose + "/" + pod + "/" + uid + "/";
    }

    public static String text(NodeMaintenance resource) {
        return Intent.annotation(resource, ANNOTATION).orElse("");
    }

    /** Parses one entry. An entry that a person has made unreadable is ignored. */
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
