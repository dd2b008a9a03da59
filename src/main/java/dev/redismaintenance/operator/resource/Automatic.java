package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import java.util.Map;
import java.util.Optional;

/** What tells a NodeMaintenance that this operator has made because a Kubernetes Node is about to go? */
public final class Automatic {
    /**
     * {@code "true"} on one that was made so, and on those of its pods. The policy {@code redis-maintenance-node} lets nobody add or
     * remove it where there is a {@code nodeName}. A field of the spec would keep earlier versions from reading the resource.
     */
    public static final String LABEL = "redis-maintenance.dev/automatic";
    /** Why this operator deletes it; without that, a person does. */
    public static final String ENDED = "redis-maintenance.dev/ended";

    private Automatic() {}

    public static boolean is(NodeMaintenance m) {
        return !labels(m).isEmpty();
    }

    /** A person has deleted it. */
    public static boolean declined(NodeMaintenance m) {
        boolean byOperator = Optional.ofNullable(m.getMetadata().getAnnotations())
                .filter(a -> a.containsKey(ENDED))
                .isPresent();
        return is(m) && m.getMetadata().getDeletionTimestamp() != null && !byOperator;
    }

    /** What one that is made for it has of it. */
    static Map<String, String> labels(NodeMaintenance owner) {
        return Optional.ofNullable(owner.getMetadata().getLabels())
                        .filter(labels -> "true".equals(labels.get(LABEL)))
                        .isPresent()
                ? Map.of(LABEL, "true")
                : Map.of();
    }
}
