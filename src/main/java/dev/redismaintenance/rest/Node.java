package dev.redismaintenance.rest;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.ReportedStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A Redis node as the REST API sees it, with the NodeMaintenances of its pod.
 *
 * @param own the NodeMaintenance that the REST API creates and changes. The rladmin plugin uses the same resource
 * @param shown the NodeMaintenance whose progress the REST API reports: {@code own}, or else the first that another
 *     client has created
 * @param otherName the name of another client's NodeMaintenance that keeps the pod in maintenance. If that resource
 *     belongs to the maintenance of a whole worker, this is the name of the worker's NodeMaintenance
 * @param stalledEnd the name of another client's NodeMaintenance that cannot return the pod to service until a user
 *     acts
 */
record Node(
        int uid,
        String pod,
        Optional<NodeMaintenance> own,
        Optional<NodeMaintenance> shown,
        Optional<String> otherName,
        Optional<String> stalledEnd) {

    static Node of(int uid, String pod, List<NodeMaintenance> all) {
        List<NodeMaintenance> ofPod = all.stream()
                .filter(NodeAction::isPodMaintenance)
                .filter(m -> m.getSpec().getPodName().equals(pod))
                .toList();
        Optional<NodeMaintenance> own = ofPod.stream()
                .filter(m -> m.getMetadata().getName().equals(resourceName(pod)))
                .findFirst();
        Optional<String> otherName = ofPod.stream()
                .filter(m -> NodeAction.holds(m) && !m.getMetadata().getName().equals(resourceName(pod)))
                .findFirst()
                .map(m -> Children.owner(m, all).orElse(m).getMetadata().getName());
        Optional<String> stalledEnd = ofPod.stream()
                .filter(m -> !MaintenanceIntent.wants(m)
                        && ReportedStatus.answered(m)
                        && ReportedStatus.is(m, ConditionType.Stalled))
                .map(m -> m.getMetadata().getName())
                .filter(name -> !name.equals(resourceName(pod)))
                .findFirst();
        return new Node(uid, pod, own, own.or(() -> ofPod.stream().findFirst()), otherName, stalledEnd);
    }

    /** Returns the node that the path names. Its pod must exist or have a NodeMaintenance. */
    static Node fromPath(RestRequest call) throws RestException {
        // The NodeMaintenances are listed first, with the caller's token. So a caller without permission gets an error
        // before it can learn whether the node exists.
        List<NodeMaintenance> all = call.client().maintenances();
        RestException unknown =
                RestException.notFound("node_not_exist", "there is no such node; /v1/nodes has their uids");
        String pod = call.cluster().pod(call.parameter("uid")).orElseThrow(() -> unknown);
        Node node = of(call.cluster().uid(pod).orElseThrow(() -> unknown), pod, all);
        if (node.shown().isEmpty() && !call.client().hasPod(pod)) {
            throw unknown;
        }
        return node;
    }

    /** Returns a fixed name for each pod, so that a repeated request creates no second resource. */
    static String resourceName(String pod) {
        return "rladmin-" + pod;
    }

    List<NodeAction> actions() {
        return Arrays.stream(NodeActionType.values())
                .flatMap(action -> find(action).stream())
                .toList();
    }

    Optional<NodeAction> find(NodeActionType action) {
        return shown.flatMap(m -> NodeAction.of(m, uid, action));
    }
}
