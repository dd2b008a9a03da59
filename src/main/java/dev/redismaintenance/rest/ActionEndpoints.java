package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.Reason;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** The endpoints that start, read and cancel maintenance_on and maintenance_off. */
final class ActionEndpoints {
    private final Clock clock;

    ActionEndpoints(Clock clock) {
        this.clock = clock;
    }

    JsonNode start(RestRequest call) throws RestException {
        NodeActionType action = NodeActionType.parse(call.parameter("action"));
        Node node = Node.fromPath(call);
        Cluster cluster = call.cluster();
        ObjectNode spec = ActionOptions.toSpec(
                action,
                call.body(),
                List.of("1", "db:1", cluster.name(), cluster.database(), "db:" + cluster.database()));
        JsonNode snapshot = call.body().path(ActionOptions.SNAPSHOT_NAME);
        if (snapshot.isTextual()) {
            spec.put(
                    "snapshotName",
                    SnapshotEndpoints.find(call, node, snapshot.textValue())
                            .orElseThrow(() -> RestException.badRequest(
                                    "node " + node.uid() + " has no such snapshot as snapshot_name says"))
                            .configMap());
        }
        if (action == NodeActionType.MAINTENANCE_OFF
                && node.own().filter(NodeAction::holds).isEmpty()) {
            requireSomethingToEnd(call, node, snapshot.isTextual());
        }
        Instant now = clock.instant();
        String id = UUID.randomUUID().toString();
        // The time and the task ID in the reason make every call change the spec. Only a changed spec makes the
        // operator retry a maintenance that it has given up.
        spec.put("reason", action.apiName() + " by the REST API at " + TimeText.of(now) + ", task " + id);
        ObjectNode annotations = Json.object().put(action.annotation(), NodeAction.annotation(id, now));
        if (node.own().isEmpty()) {
            call.client().create(Node.resourceName(node.pod()), annotations, spec.put("podName", node.pod()));
        } else {
            update(call, node, action, annotations, spec);
        }
        return Json.object().put("status", "queued").put("task_id", id).put("action_uid", id);
    }

    /**
     * Refuses a maintenance_off call that would report success without doing what the caller expects. For example, the
     * node would stay in maintenance because another client's NodeMaintenance keeps it there.
     */
    private static void requireSomethingToEnd(RestRequest call, Node node, boolean namesSnapshot) throws RestException {
        if (node.otherName().isPresent()) {
            throw heldByOther(node, node.otherName().get());
        }
        if (node.stalledEnd().isPresent()) {
            throw RestException.conflict(
                    "the NodeMaintenance " + node.stalledEnd().get() + " cannot restore node " + node.uid()
                            + ": fix what its status says, or set its spec.skipShardsRestore and remove its spec.snapshotName");
        }
        if (namesSnapshot && !inMaintenance(call, node)) {
            throw RestException.conflict("node " + node.uid() + " is not in maintenance, so no snapshot is restored: "
                    + "ask for maintenance_on first");
        }
    }

    /**
     * Returns whether the node is in maintenance, or entering or leaving it. The pod's maintenance label and annotation
     * are checked too, because they remain if somebody removes the NodeMaintenance without letting the operator restore
     * the node.
     */
    private static boolean inMaintenance(RestRequest call, Node node) throws RestException {
        boolean underWay = node.own()
                .filter(m -> !MaintenanceRequest.of(m).givenUp() && !ReportedStatus.settled(m))
                .isPresent();
        return underWay || call.client().isMarked(node.pod());
    }

    private static void update(
            RestRequest call, Node node, NodeActionType action, ObjectNode annotations, ObjectNode spec)
            throws RestException {
        NodeMaintenance own = node.own().orElseThrow();
        NodeActionType current = NodeAction.currentAction(own);
        if (own.getMetadata().getDeletionTimestamp() != null) {
            throw RestException.conflict(
                    "the last action of node " + node.uid() + " is being cleared; repeat the call when it is gone");
        }
        if (current == action && !ActionState.of(own).ended()) {
            throw RestException.conflict(action.apiName() + " is under way on node " + node.uid());
        }
        node.find(current).filter(task -> current != action).ifPresent(task -> {
            ActionState result = task.state().ended() ? task.state() : ActionState.cancelled;
            annotations.put(current.annotation(), task.finalAnnotation(result));
        });
        call.client().patch(own, annotations, spec);
    }

    JsonNode get(RestRequest call) throws RestException {
        NodeActionType action = NodeActionType.parse(call.parameter("action"));
        return toJson(Node.fromPath(call).find(action).orElseThrow(() -> notRequested(action)));
    }

    /**
     * Handles DELETE for a maintenance_on or maintenance_off call: cancels it if it is still running, and otherwise
     * removes its record. Removing the record of a completed maintenance_on leaves the node in maintenance.
     */
    JsonNode cancelOrClear(RestRequest call) throws RestException {
        NodeActionType action = NodeActionType.parse(call.parameter("action"));
        Node node = Node.fromPath(call);
        NodeAction task = node.find(action).orElseThrow(() -> notRequested(action));
        if (node.own().isEmpty()) {
            String shown = node.shown().orElseThrow().getMetadata().getName();
            throw heldByOther(node, node.otherName().orElse(shown));
        }
        NodeMaintenance own = node.own().get();
        boolean isCurrent = NodeAction.currentAction(own) == action;
        boolean released =
                task.state() == ActionState.completed || task.reason().equals(Reason.HeldByOthers.name());
        boolean deletable =
                MaintenanceRequest.of(own).givenUp() || (action == NodeActionType.MAINTENANCE_OFF && released);
        if (isCurrent && deletable) {
            call.client().delete(own);
        } else if (!isCurrent || task.state() == ActionState.completed) {
            call.client().patch(own, Json.object().put(action.annotation(), ""), Json.object());
        } else if (action == NodeActionType.MAINTENANCE_OFF) {
            throw RestException.conflict(
                    "leaving maintenance cannot be cancelled; to go back into it, ask for maintenance_on");
        } else {
            // Cancelling a maintenance_on sets the NodeMaintenance to Off, even if it has already failed half-way.
            // Otherwise the operator would resume it as soon as the cause of the failure is gone.
            ObjectNode off = ActionOptions.toSpec(NodeActionType.MAINTENANCE_OFF, Json.object(), List.of());
            String cancelled = task.finalAnnotation(ActionState.cancelled);
            call.client().patch(own, Json.object().put(action.annotation(), cancelled), off);
        }
        return toJson(task);
    }

    private static RestException heldByOther(Node node, String maintenance) {
        return RestException.conflict("node " + node.uid() + " is in maintenance by the NodeMaintenance " + maintenance
                + ", which was not made here: delete that one");
    }

    private static RestException notRequested(NodeActionType action) {
        return RestException.notFound(
                "action_not_exist", action.apiName() + " was not asked for on this node, or was cleared");
    }

    JsonNode ofNode(RestRequest call) throws RestException {
        return actions(Node.fromPath(call).actions(), ActionEndpoints::toJson);
    }

    JsonNode ofNodes(RestRequest call) throws RestException {
        return actions(allActions(call), ActionEndpoints::toJson);
    }

    private static ObjectNode actions(List<NodeAction> tasks, Function<NodeAction, JsonNode> format) {
        return Json.object().set("actions", Json.list(tasks.stream().map(format).toList()));
    }

    JsonNode listV1(RestRequest call) throws RestException {
        return actions(allActions(call), ActionEndpoints::toV1Json).set("state-machines", Json.list(List.of()));
    }

    JsonNode getV1(RestRequest call) throws RestException {
        return toV1Json(findById(call));
    }

    JsonNode listV2(RestRequest call) throws RestException {
        return Json.list(
                allActions(call).stream().map(ActionEndpoints::toV2Json).toList());
    }

    JsonNode getV2(RestRequest call) throws RestException {
        return toV2Json(findById(call));
    }

    private static NodeAction findById(RestRequest call) throws RestException {
        return allActions(call).stream()
                .filter(task -> task.id().equals(call.parameter("action_uid")))
                .findFirst()
                .orElseThrow(() ->
                        RestException.notFound("action_not_exist", "there is no action of this id, or it was cleared"));
    }

    private static List<NodeAction> allActions(RestRequest call) throws RestException {
        List<NodeMaintenance> all = call.client().maintenances();
        return all.stream()
                .filter(NodeAction::isPodMaintenance)
                .map(m -> m.getSpec().getPodName())
                .distinct()
                .filter(pod -> call.cluster().uid(pod).isPresent())
                .map(pod -> Node.of(call.cluster().uid(pod).orElseThrow(), pod, all))
                .sorted(Comparator.comparingInt(Node::uid))
                .flatMap(node -> node.actions().stream())
                .toList();
    }

    private static ObjectNode toJson(NodeAction task) {
        ObjectNode json = Json.object()
                .put("name", task.action().apiName())
                .put("node_uid", String.valueOf(task.node()))
                .put("task_id", task.id())
                .put("action_uid", task.id())
                .put("status", task.state().name())
                .put("progress", (double) task.percent());
        if (task.state() == ActionState.failed) {
            json.put("error_code", task.errorCode()).put("error_message", task.message());
        } else if (task.state() == ActionState.completed && !task.message().isEmpty()) {
            // A call can complete although some roles, slots or settings were not restored. The message lists them.
            json.put("message", task.message());
        }
        return json;
    }

    /** Gives the progress as a string, as /v1/actions of Redis Enterprise does. */
    private static JsonNode toV1Json(NodeAction task) {
        return toJson(task).put("progress", String.valueOf(task.percent()));
    }

    private static JsonNode toV2Json(NodeAction task) {
        String status = switch (task.state()) {
            case queued, running, completed, failed -> task.state().name();
            case cancelling -> ActionState.running.name();
            case cancelled -> ActionState.failed.name();
        };
        ObjectNode json = Json.object()
                .put("action_uid", task.id())
                .put("action_type", "task")
                .put("creation_time", task.requestedAt().getEpochSecond())
                .put("name", task.action().apiName())
                .put("progress", (double) task.percent())
                .put("status", status);
        ObjectNode info = json.putObject("additional_info")
                .put("object_type", "node")
                .put("object_uid", String.valueOf(task.node()))
                .put("description", task.message());
        if (status.equals(ActionState.failed.name())) {
            info.put("error", task.state() == ActionState.cancelled ? "cancelled" : task.message());
        }
        return json;
    }
}
