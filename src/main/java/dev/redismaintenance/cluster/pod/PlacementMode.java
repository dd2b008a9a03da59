package dev.redismaintenance.cluster.pod;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What the owner of a cluster allows the operator to do about its placement. */
public enum PlacementMode {
    /** The operator only reports. */
    KEEP,
    /** The operator fails over, which copies nothing. */
    FAILOVER,
    /** The operator also attaches replicas to other shards. */
    REPAIR;

    public static final String ANNOTATION = "redis-maintenance.dev/placement";

    /** Returns the value of the annotation. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<PlacementMode> of(String text) {
        return Stream.of(values()).filter(mode -> mode.text().equals(text)).findFirst();
    }
}
