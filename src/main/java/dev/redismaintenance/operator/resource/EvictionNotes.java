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
 * The evictions that a NodeMaintenance has asked for, in an annotation of its own: {@code PURPOSE/POD/UID/TIME}, with commas between them.
 * It outlives the NodeMaintenances of the pods, and the process.
 */
public final class EvictionNotes {
    public static final String ANNOTATION = "redis-maintenance.dev/evicted";
    private static final int PARTS = 4;

    private EvictionNotes() {}

    public static List<EvictionRecord> read(NodeMaintenance resource, Instant now) {
        return Arrays.stream(text(resource).split(","))
                .flatMap(one -> read(one.strip().split("/"), now).stream())
                .toList();
    }

    /** The first time counts: who asks again for the same pod goes on. */
    public static String with(NodeMaintenance resource, String pod, String uid, Purpose purpose, Instant now) {
        String asked = purpose + "/" + pod + "/" + uid + "/";
        String before = text(resource);
        return Arrays.stream(before.split(",")).anyMatch(one -> one.startsWith(asked))
                ? before
                : Stream.of(before, asked + TimeText.of(now))
                        .filter(one -> !one.isEmpty())
                        .collect(Collectors.joining(","));
    }

    private static String text(NodeMaintenance resource) {
        return Optional.ofNullable(resource.getMetadata().getAnnotations())
                .map(a -> a.get(ANNOTATION))
                .orElse("");
    }

    /** What a person has garbled is nothing that was asked for. */
    private static Optional<EvictionRecord> read(String[] parts, Instant now) {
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
