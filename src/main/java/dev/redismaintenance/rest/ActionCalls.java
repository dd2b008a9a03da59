package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Maintenance on and off, and how far it is. */
final class ActionCalls {
    private final Clock clock;

    ActionCalls(Clock clock) {
        this.clock = clock;
    }

    JsonNode begin(Call call) throws RestException {
        Action action = Action.called(call.parameter("action"));
        Node node = Node.called(call);
        Cluster cluster = call.cluster();
        ObjectNode spec = ActionOptions.of(
                action, call.body(), new TreeSet<>(List.of("1", "db:1", cluster.name(), cluster.database())));
        JsonNode snapshot = call.body().path(ActionOptions.SNAPSHOT_NAME);
        if (snapshot.isTextual()) {
            spec.put(
                    "snapshotName",
                    SnapshotCalls.find(call, node, snapshot.textValue())
                            .orElseThrow(() -> RestException.badRequest(
                                    "node " + node.uid() + " has no such snapshot as snapshot_name says"))
                            .configMap());
        }
        if (action == Action.MAINTENANCE_OFF
                && node.own().filter(NodeAction::holds).isEmpty()
                && node.other().isPresent()) {
            // there would be nothing to do for this one, and the node stay in maintenance
            throw RestException.conflict(notMadeHere(node, node.other().get()));
        }
        Instant now = clock.instant();
        String id = UUID.randomUUID().toString();
        // a change of the spec each time, so that a request which was given up is looked at again
        spec.put("reason", action.word() + " by the REST API at " + TimeText.of(now) + ", task " + id);
        ObjectNode notes = Json.object().put(action.annotation(), NodeAction.note(id, now));
        if (node.own().isEmpty()) {
            call.desk().create(node.resource(), notes, spec.put("podName", node.pod()));
        } else {
            change(call, node, action, notes, spec);
        }
        return Json.object().put("status", "queued").put("task_id", id).put("action_uid", id);
    }

    private static void change(Call call, Node node, Action action, ObjectNode notes, ObjectNode spec)
            throws RestException {
        NodeMaintenance own = node.own().orElseThrow();
        Optional<NodeAction> present = node.task(NodeAction.present(own));
        if (own.getMetadata().getDeletionTimestamp() != null) {
            throw RestException.conflict(
                    "the last action of node " + node.uid() + " is being cleared; repeat the call when it is gone");
        }
        if (NodeAction.present(own) == action && !ActionState.of(own).ended()) {
            throw RestException.conflict(action.word() + " is under way on node " + node.uid());
        }
        present.filter(task -> task.action() != action)
                .ifPresent(task -> notes.put(task.action().annotation(), task.left()));
        call.desk().change(own, notes, spec);
    }

    JsonNode get(Call call) throws RestException {
        Action action = Action.called(call.parameter("action"));
        return json(Node.called(call).task(action).orElseThrow(() -> never(action)));
    }

    /** Ends what is under way, and forgets what has ended; a node in maintenance stays there. */
    JsonNode end(Call call) throws RestException {
        Action action = Action.called(call.parameter("action"));
        Node node = Node.called(call);
        NodeAction task = node.task(action).orElseThrow(() -> never(action));
        NodeMaintenance own = node.own()
                .orElseThrow(() -> RestException.conflict(notMadeHere(
                        node,
                        node.other()
                                .orElseGet(() ->
                                        node.shown().orElseThrow().getMetadata().getName()))));
        boolean present = NodeAction.present(own) == action;
        boolean isOut = task.state() == ActionState.completed || task.reason().equals(Reason.HeldByOthers.name());
        boolean nothingLeft = Reported.givenUp(own) || (action == Action.MAINTENANCE_OFF && isOut);
        if (present && nothingLeft) {
            call.desk().delete(own);
        } else if (!present || task.state() == ActionState.completed) {
            call.desk().change(own, Json.object().put(action.annotation(), ""), Json.object());
        } else if (action == Action.MAINTENANCE_OFF) {
            throw RestException.conflict(
                    "leaving maintenance cannot be cancelled; to go back into it, ask for maintenance_on");
        } else {
            // one that has failed half-way would go on as soon as it can
            ObjectNode off = ActionOptions.of(Action.MAINTENANCE_OFF, Json.object(), Set.of());
            call.desk().change(own, Json.object().put(action.annotation(), task.cancelled()), off);
        }
        return json(task);
    }

    private static String notMadeHere(Node node, String maintenance) {
        return "node " + node.uid() + " is in maintenance by the NodeMaintenance " + maintenance
                + ", which was not made here: delete that one";
    }

    private static RestException never(Action action) {
        return RestException.notFound(
                "action_not_exist", action.word() + " was not asked for on this node, or was cleared");
    }

    JsonNode ofNode(Call call) throws RestException {
        return actions(Node.called(call).tasks());
    }

    JsonNode ofNodes(Call call) throws RestException {
        return actions(all(call));
    }

    private static JsonNode actions(List<NodeAction> tasks) {
        return Json.object()
                .set("actions", Json.list(tasks.stream().map(ActionCalls::json).toList()));
    }

    JsonNode all1(Call call) throws RestException {
        ObjectNode lists = Json.object();
        lists.set(
                "actions",
                Json.list(all(call).stream().map(ActionCalls::listed1).toList()));
        lists.set("state-machines", Json.list(List.of()));
        return lists;
    }

    JsonNode one1(Call call) throws RestException {
        return listed1(one(call));
    }

    JsonNode all2(Call call) throws RestException {
        return Json.list(all(call).stream().map(ActionCalls::listed2).toList());
    }

    JsonNode one2(Call call) throws RestException {
        return listed2(one(call));
    }

    private static NodeAction one(Call call) throws RestException {
        return all(call).stream()
                .filter(t -> t.id().equals(call.parameter("action_uid")))
                .findFirst()
                .orElseThrow(() ->
                        RestException.notFound("action_not_exist", "there is no action of this id, or it was cleared"));
    }

    private static List<NodeAction> all(Call call) throws RestException {
        List<NodeMaintenance> all = call.desk().maintenances();
        TreeSet<String> pods = new TreeSet<>();
        all.stream()
                .filter(NodeAction::isOne)
                .map(m -> m.getSpec().getPodName())
                .filter(pod -> call.cluster().uid(pod).isPresent())
                .forEach(pods::add);
        return pods.stream()
                .map(pod -> Node.of(call.cluster().uid(pod).orElseThrow(), pod, all))
                .sorted(Comparator.comparing(Node::uid))
                .flatMap(node -> node.tasks().stream())
                .toList();
    }

    private static JsonNode json(NodeAction t) {
        ObjectNode json = Json.object()
                .put("name", t.action().word())
                .put("node_uid", String.valueOf(t.node()))
                .put("task_id", t.id())
                .put("action_uid", t.id())
                .put("status", t.state().name())
                .put("progress", (double) t.percent());
        t.errorCode().ifPresent(code -> json.put("error_code", code).put("error_message", t.message()));
        if (t.state() == ActionState.completed && !t.message().isEmpty()) {
            // what could not be restored as it was stands there
            json.put("message", t.message());
        }
        return json;
    }

    /** Numbers are texts in this list of the original. */
    private static JsonNode listed1(NodeAction t) {
        return ((ObjectNode) json(t)).put("progress", String.valueOf(t.percent()));
    }

    private static JsonNode listed2(NodeAction t) {
        String status =
                switch (t.state()) {
                    case queued, running, completed, failed -> t.state().name();
                    case cancelling -> ActionState.running.name();
                    case cancelled -> ActionState.failed.name();
                };
        ObjectNode json = Json.object()
                .put("action_uid", t.id())
                .put("action_type", "task")
                .put("creation_time", t.asked().getEpochSecond())
                .put("name", t.action().word())
                .put("progress", (double) t.percent())
                .put("status", status);
        ObjectNode more = json.putObject("additional_info")
                .put("object_type", "node")
                .put("object_uid", String.valueOf(t.node()))
                .put("description", t.message());
        if (status.equals(ActionState.failed.name())) {
            more.put("error", t.state() == ActionState.cancelled ? "cancelled" : t.message());
        }
        return json;
    }
}
