package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import java.util.Map;

/** Recognises the NodeMaintenances that the operator has created because a Kubernetes Node is about to be drained. */
public final class Automatic {
    /**
     * The label is {@code "true"} on an automatic maintenance and on those of its pods. The policy {@code redis-maintenance-node} lets
     * nobody add or remove it on a resource with {@code nodeName}. Earlier versions could not read a resource with a new field instead.
     */
    public static final String LABEL = "redis-maintenance.dev/automatic";
    /** The annotation says why the operator deletes the resource. A deletion without it is a person's. */
    public static final String ENDED = "redis-maintenance.dev/ended";

    private Automatic() {}

    public static boolean is(NodeMaintenance m) {
        Map<String, String> labels = m.getMetadata().getLabels();
        return labels != null && "true".equals(labels.get(LABEL));
    }

    /** Returns whether a person has deleted this automatic maintenance. */
    public static boolean declined(NodeMaintenance m) {
        return is(m)
                && m.getMetadata().getDeletionTimestamp() != null
                && Intent.annotation(m, ENDED).isEmpty();
    }

    /** Returns the labels that the maintenances of the pods inherit from their owner. */
    static Map<String, String> labels(NodeMaintenance owner) {
        return is(owner) ? Map.of(LABEL, "true") : Map.of();
    }
}
