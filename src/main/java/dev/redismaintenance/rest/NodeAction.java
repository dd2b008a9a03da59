package dev.redismaintenance.rest;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One maintenance_on or maintenance_off call of the REST API with its progress. Redis Enterprise calls this an
 * "action". It is derived from the node's NodeMaintenance, so every operator pod gives the same answer.
 *
 * <p>An annotation of that resource stores the call as {@code ID TIME}. The value becomes {@code ID TIME STATE} once
 * the call is cancelled or the opposite call follows.
 *
 * @param id the task_id and action_uid of Redis Enterprise
 * @param percent the progress of moving the data away from the node, or back to it
 * @param message the message of the Ready condition
 * @param reason the reason of the Ready condition
 */
record NodeAction(
        NodeActionType action,
        int node,
        String id,
        Instant requestedAt,
        ActionState state,
        int percent,
        String message,
        String reason) {
    private static final int COMPLETE_PERCENT = 100;
    /**
     * Matches the advice to retry by editing the NodeMaintenance. The advice is replaced in messages, because a REST
     * client retries by repeating its call.
     */
    private static final Pattern RETRY_ADVICE = Pattern.compile("\\. To try again, change this NodeMaintenance.*");

    /** Returns the annotation value for a new request. */
    static String annotation(String id, Instant now) {
        return id + " " + TimeText.of(now);
    }

    /**
     * Returns the node's last maintenance_on or maintenance_off, whichever {@code action} names. Returns empty if no
     * client has requested it, or a client has deleted its record.
     */
    static Optional<NodeAction> of(NodeMaintenance m, int node, NodeActionType action) {
        NodeActionType current = currentAction(m);
        Optional<String[]> recorded =
                Optional.ofNullable(annotations(m).get(action.annotation())).map(value -> value.split(" "));
        if (recorded.isEmpty()) {
            // The REST API records each call in an annotation. So a NodeMaintenance without any of these annotations
            // was created elsewhere, such as by kubectl or the rladmin plugin.
            boolean foreign = Arrays.stream(NodeActionType.values())
                    .map(NodeActionType::annotation)
                    .noneMatch(annotations(m)::containsKey);
            return foreign && current == action
                    ? Optional.of(fromStatus(m, node, action, derivedId(m, action), created(m)))
                    : Optional.empty();
        }
        String[] words = recorded.get();
        if (words.length < 2 || !TimeText.isTime(words[1])) {
            return Optional.empty();
        }
        Instant requestedAt = Instant.parse(words[1]);
        if (current == action) {
            return Optional.of(fromStatus(m, node, action, words[0], requestedAt));
        }
        ActionState state = words.length > 2 ? recordedState(words[2], m) : ActionState.cancelled;
        int percent = state == ActionState.completed ? COMPLETE_PERCENT : 0;
        return Optional.of(new NodeAction(action, node, words[0], requestedAt, state, percent, "", ""));
    }

    /** Returns whether the NodeMaintenance asks to enter or to leave maintenance. Its deletion means leaving. */
    static NodeActionType currentAction(NodeMaintenance m) {
        return m.getMetadata().getDeletionTimestamp() == null
                ? NodeActionType.of(m.getSpec().getMode())
                : NodeActionType.MAINTENANCE_OFF;
    }

    /**
     * Returns the annotation value that records how this REST call has ended. The status of the NodeMaintenance cannot
     * keep that result, because the next call overwrites the status.
     */
    String finalAnnotation(ActionState result) {
        return annotation(id, requestedAt) + " " + result;
    }

    private static ActionState recordedState(String word, NodeMaintenance m) {
        ActionState result = Arrays.stream(ActionState.values())
                .filter(s -> s.name().equals(word))
                .findFirst()
                .orElse(ActionState.cancelled);
        boolean restoring = currentAction(m) == NodeActionType.MAINTENANCE_OFF
                && !ActionState.of(m).ended();
        return result == ActionState.cancelled && restoring ? ActionState.cancelling : result;
    }

    private static NodeAction fromStatus(
            NodeMaintenance m, int node, NodeActionType action, String id, Instant requestedAt) {
        ActionState state = ActionState.of(m);
        Optional<Condition> ready =
                state == ActionState.queued ? Optional.empty() : ConditionList.find(m, ConditionType.Ready);
        int progress = state == ActionState.queued
                ? 0
                : Optional.ofNullable(m.getStatus().getProgressPercent()).orElse(0);
        String message = ready.map(Condition::getMessage)
                .map(text -> RETRY_ADVICE.matcher(text).replaceFirst(". To try again, repeat the call"))
                .orElse("");
        return new NodeAction(
                action,
                node,
                id,
                requestedAt,
                state,
                state == ActionState.completed ? COMPLETE_PERCENT : progress,
                message,
                ready.map(Condition::getReason).orElse(""));
    }

    private static String derivedId(NodeMaintenance m, NodeActionType action) {
        return UUID.nameUUIDFromBytes((m.getMetadata().getUid() + action).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static Instant created(NodeMaintenance m) {
        return Optional.ofNullable(m.getMetadata().getCreationTimestamp())
                .map(Instant::parse)
                .orElse(Instant.EPOCH);
    }

    private static Map<String, String> annotations(NodeMaintenance m) {
        return Optional.ofNullable(m.getMetadata().getAnnotations()).orElse(Map.of());
    }

    /** Returns whether the resource is about the maintenance of a pod, and not a dry run, a snapshot request or a report. */
    static boolean isPodMaintenance(NodeMaintenance m) {
        return !m.getSpec().isDryRun()
                && m.getSpec().getTakeSnapshot().isEmpty()
                && !m.getSpec().isReportCluster()
                && m.getSpec().getPodName() != null;
    }

    /** Returns whether the pod is in maintenance or entering it. */
    static boolean holds(NodeMaintenance m) {
        return isPodMaintenance(m)
                && currentAction(m) == NodeActionType.MAINTENANCE_ON
                && !MaintenanceRequest.of(m).givenUp();
    }

    /** Returns the {@code error_code} of a failed action. */
    String errorCode() {
        boolean lacksCapacity = reason.equals(Reason.InsufficientCapacity.name())
                || message.contains("(" + Reason.InsufficientCapacity + ")");
        return lacksCapacity ? "insufficient_resources" : "internal_error";
    }
}
