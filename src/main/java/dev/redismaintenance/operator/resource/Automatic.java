package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognises the NodeMaintenances that the operator has created because a Kubernetes Node is about to be drained. */
public final class Automatic {
    /**
     * The label is {@code "true"} on an automatic maintenance and on those of its pods. The policy {@code redis-maintenance-node} lets
     * nobody add or remove it on a resource with {@code nodeName}. Earlier versions could not read a resource with a new field instead.
     */
    public static final String LABEL = "redis-maintenance.dev/automatic";
    /** The annotation says why the operator deletes the resource. A deletion without it is a person's. */
    public static final String ENDED = "redis-maintenance.dev/ended";
    /** The label names the kind of the refused request for which the maintenance was created. Only the webhook leads to it. */
    public static final String REQUESTED_BY = "redis-maintenance.dev/requested-by";
    /** The annotation has the UID of the pod that was asked to leave, which tells that pod from its successor. */
    public static final String POD_UID = "redis-maintenance.dev/pod-uid";

    /** The annotation says that the program which removes the worker waits only for minutes. */
    public static final String DEADLINE = "redis-maintenance.dev/deadline";

    private Automatic() {}

    public static boolean hasDeadline(NodeMaintenance m) {
        return Intent.annotation(m, DEADLINE).isPresent();
    }

    /** Returns the kind of the request that has started this maintenance, or its owner. */
    public static Optional<LeaveRequest.Kind> requestedBy(NodeMaintenance m) {
        return Stream.of(LeaveRequest.Kind.values())
                .filter(kind ->
                        is(m) && kind.name().equals(m.getMetadata().getLabels().get(REQUESTED_BY)))
                .findFirst();
    }

    /** Returns whether the maintenance is for one pod that leaves alone, while its worker stays in service. */
    public static boolean ofSinglePod(NodeMaintenance m) {
        return !Intent.hasNodeName(m)
                && requestedBy(m)
                        .filter(kind -> kind != LeaveRequest.Kind.Drain)
                        .isPresent();
    }

    public static Optional<String> podUid(NodeMaintenance m) {
        return Intent.annotation(m, POD_UID);
    }

    public static boolean is(NodeMaintenance m) {
        Map<String, String> labels = m.getMetadata().getLabels();
        return labels != null && "true".equals(labels.get(LABEL));
    }

    /** Returns whether a person has deleted this automatic maintenance. */
    public static boolean declined(NodeMaintenance m) {
        return is(m) && m.isMarkedForDeletion() && Intent.annotation(m, ENDED).isEmpty();
    }

    /** Returns the labels that the maintenances of the pods inherit from their owner. */
    static Map<String, String> labels(NodeMaintenance owner) {
        return is(owner) ? labels(requestedBy(owner)) : Map.of();
    }

    /** Returns the labels of a new automatic maintenance. */
    public static Map<String, String> labels(Optional<LeaveRequest.Kind> request) {
        return request.map(kind -> Map.of(LABEL, "true", REQUESTED_BY, kind.name()))
                .orElse(Map.of(LABEL, "true"));
    }
}
