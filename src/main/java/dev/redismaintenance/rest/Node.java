package dev.redismaintenance.rest;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.Children;
import java.util.List;
import java.util.Optional;

/**
 * A node, and the NodeMaintenances of its pod.
 *
 * @param own   the one that this API makes and changes, which the command line uses as well
 * @param shown that one, or where there is none the oldest that somebody else has made
 * @param other name of one that somebody else has made and that has the pod in maintenance; for a whole machine, the machine's
 */
record Node(
        int uid, String pod, Optional<NodeMaintenance> own, Optional<NodeMaintenance> shown, Optional<String> other) {

    static Node of(int uid, String pod, List<NodeMaintenance> all) {
        List<NodeMaintenance> itsOwn = all.stream()
                .filter(NodeAction::isOne)
                .filter(m -> m.getSpec().getPodName().equals(pod))
                .toList();
        Optional<NodeMaintenance> own = itsOwn.stream()
                .filter(m -> m.getMetadata().getName().equals(resource(pod)))
                .findFirst();
        Optional<String> other = itsOwn.stream()
                .filter(m -> NodeAction.holds(m) && !m.getMetadata().getName().equals(resource(pod)))
                .findFirst()
                .map(m -> Children.owner(m, all).orElse(m).getMetadata().getName());
        return new Node(uid, pod, own, own.or(() -> itsOwn.stream().findFirst()), other);
    }

    /** The node has to be there, or to be in maintenance while its pod is away. */
    static Node called(Call call) throws RestException {
        // first of all, since only this shows whether the caller may know anything
        List<NodeMaintenance> all = call.desk().maintenances();
        RestException unknown =
                RestException.notFound("node_not_exist", "there is no such node; /v1/nodes has their uids");
        String pod = call.cluster().pod(call.parameter("uid")).orElseThrow(() -> unknown);
        Node node = of(call.cluster().uid(pod).orElseThrow(() -> unknown), pod, all);
        if (node.shown().isEmpty() && !call.desk().hasPod(pod)) {
            throw unknown;
        }
        return node;
    }

    /** One for each pod, so that asking twice is asking once. */
    static String resource(String pod) {
        return "rladmin-" + pod;
    }

    String resource() {
        return resource(pod);
    }

    List<NodeAction> tasks() {
        return shown.map(m -> NodeAction.of(m, uid)).orElse(List.of());
    }

    Optional<NodeAction> task(Action action) {
        return shown.flatMap(m -> NodeAction.of(m, uid, action));
    }
}
