package dev.redismaintenance.cluster.pod;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What the owner of a cluster allows the operator to do about its placement. */
public enum PlacementMode {
    /** The operator only reports a risky placement, and changes nothing. */
    KEEP,
    /** The operator may fail shards over, which copies no data. */
    FAILOVER,
    /** The operator may also attach replicas to other shards. */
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
