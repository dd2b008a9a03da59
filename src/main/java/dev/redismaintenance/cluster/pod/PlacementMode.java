package dev.redismaintenance.cluster.pod;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says what the operator is allowed to change to spread primaries and replicas, so that the cluster survives the loss
 * of any one worker. The cluster's owner chooses the mode with an annotation.
 */
public enum PlacementMode {
    /** The operator only reports that the cluster would not survive the loss of a worker, and changes nothing. */
    KEEP,
    /** The operator is allowed to spread the primaries over the workers with failovers, which copy no data. */
    FAILOVER,
    /**
     * Like {@code FAILOVER}. In addition, the operator is allowed to move replicas to other shards, which copies data.
     */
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
