package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.StopRequest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the labels and annotations of automatic maintenances. These are the NodeMaintenances that the operator creates
 * itself, for example because a worker is about to be drained.
 */
public final class AutomaticMaintenance {
    /**
     * This label is {@code "true"} on an automatic maintenance and on the maintenances of its pods. The admission
     * policy {@code redis-maintenance-node} lets nobody add or remove the label on a resource with {@code nodeName}. It
     * is a label instead of a field because earlier versions cannot read a resource with a new field.
     */
    public static final String LABEL = "redis-maintenance.dev/automatic";
    /**
     * The operator sets this annotation to the reason before it deletes the resource. If a deleted resource lacks the
     * annotation, a person has deleted the resource.
     */
    public static final String ENDED = "redis-maintenance.dev/ended";
    /**
     * This label names the kind of request, such as a drain or an update, for which the maintenance was created. The
     * label exists only if the webhook has received that request.
     */
    public static final String REQUESTED_BY = "redis-maintenance.dev/requested-by";
    /**
     * This annotation holds the UID of the pod that was asked to stop. The UID distinguishes that pod from a
     * replacement with the same name.
     */
    public static final String POD_UID = "redis-maintenance.dev/pod-uid";

    /** This annotation marks a drain by a program that waits only for minutes, such as cluster-autoscaler. */
    public static final String DEADLINE = "redis-maintenance.dev/deadline";

    private AutomaticMaintenance() {}

    public static boolean hasDeadline(NodeMaintenance m) {
        return MaintenanceIntent.annotation(m, DEADLINE).isPresent();
    }

    /**
     * Returns the kind of request that has started this maintenance, or that has started the maintenance of its worker.
     */
    public static Optional<StopRequest.Kind> requestedBy(NodeMaintenance m) {
        return Stream.of(StopRequest.Kind.values())
                .filter(kind ->
                        is(m) && kind.name().equals(m.getMetadata().getLabels().get(REQUESTED_BY)))
                .findFirst();
    }

    /** Returns whether the maintenance is for a single pod that is to stop while its worker stays in service. */
    public static boolean ofSinglePod(NodeMaintenance m) {
        return !MaintenanceIntent.hasNodeName(m)
                && requestedBy(m).filter(kind -> kind != StopRequest.Kind.Drain).isPresent();
    }

    public static Optional<String> podUid(NodeMaintenance m) {
        return MaintenanceIntent.annotation(m, POD_UID);
    }

    public static boolean is(NodeMaintenance m) {
        Map<String, String> labels = m.getMetadata().getLabels();
        return labels != null && "true".equals(labels.get(LABEL));
    }

    /** Returns whether a person has deleted this automatic maintenance. */
    public static boolean declined(NodeMaintenance m) {
        return is(m)
                && m.isMarkedForDeletion()
                && MaintenanceIntent.annotation(m, ENDED).isEmpty();
    }

    /** Returns the labels that the maintenances of the pods inherit from their owner. */
    static Map<String, String> labels(NodeMaintenance owner) {
        return is(owner) ? labels(requestedBy(owner)) : Map.of();
    }

    /** Returns the labels of a new automatic maintenance. */
    public static Map<String, String> labels(Optional<StopRequest.Kind> request) {
        return request.map(kind -> Map.of(LABEL, "true", REQUESTED_BY, kind.name()))
                .orElse(Map.of(LABEL, "true"));
    }
}
