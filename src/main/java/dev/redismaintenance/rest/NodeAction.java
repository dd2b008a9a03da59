package dev.redismaintenance.rest;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One action on one node, as its NodeMaintenance tells it. What this API has to know beside that is noted in annotations of the resource,
 * as {@code ID TIME}, and {@code ID TIME STATE} when another action followed, so that every process answers the same.
 *
 * @param id      the original's task_id and action_uid
 * @param asked   when it was asked for
 * @param percent of the data that has to leave the node, or to come back
 * @param message what Ready says, for people
 * @param reason  the same for programs
 */
record NodeAction(
        Action action,
        int node,
        String id,
        Instant asked,
        ActionState state,
        int percent,
        String message,
        String reason) {
    private static final int ALL = 100;
    /** For those who write the resource themselves; here, the same call tries anew. */
    private static final Pattern ADVICE = Pattern.compile("\\. To try again, change this NodeMaintenance.*");

    /** The value of the annotation of an action that is asked for now. */
    static String note(String id, Instant now) {
        return id + " " + TimeText.of(now);
    }

    /** All that the resource tells of: what it asks for now, and what it was asked for before. */
    static List<NodeAction> of(NodeMaintenance m, int node) {
        return Arrays.stream(Action.values())
                .flatMap(action -> of(m, node, action).stream())
                .toList();
    }

    /** Empty where it was never asked for, or was cleared. */
    static Optional<NodeAction> of(NodeMaintenance m, int node, Action action) {
        Action present = present(m);
        Optional<String[]> noted =
                Optional.ofNullable(annotations(m).get(action.annotation())).map(note -> note.split(" "));
        if (noted.isEmpty()) {
            // made by kubectl or the command line
            boolean foreign =
                    Arrays.stream(Action.values()).map(Action::annotation).noneMatch(annotations(m)::containsKey);
            return foreign && present == action
                    ? Optional.of(live(m, node, action, id(m, action), created(m)))
                    : Optional.empty();
        }
        String[] note = noted.get();
        if (note.length < 2 || !TimeText.isTime(note[1])) {
            return Optional.empty();
        }
        Instant asked = Instant.parse(note[1]);
        if (present == action) {
            return Optional.of(live(m, node, action, note[0], asked));
        }
        ActionState state = note.length > 2 ? outcome(note[2], m) : ActionState.cancelled;
        return Optional.of(
                new NodeAction(action, node, note[0], asked, state, state == ActionState.completed ? ALL : 0, "", ""));
    }

    /** What the resource asks for. */
    static Action present(NodeMaintenance m) {
        return m.getMetadata().getDeletionTimestamp() == null
                ? Action.of(m.getSpec().getMode())
                : Action.MAINTENANCE_OFF;
    }

    /** What became of this one is noted when another follows, since the status tells of that from then on. */
    String left() {
        return id + " " + TimeText.of(asked) + " " + (state.ended() ? state : ActionState.cancelled);
    }

    /** Somebody has ended it before its time. */
    String cancelled() {
        return id + " " + TimeText.of(asked) + " " + ActionState.cancelled;
    }

    private static ActionState outcome(String word, NodeMaintenance m) {
        ActionState told = Arrays.stream(ActionState.values())
                .filter(s -> s.name().equals(word))
                .findFirst()
                .orElse(ActionState.cancelled);
        boolean onItsWayBack =
                present(m) == Action.MAINTENANCE_OFF && !ActionState.of(m).ended();
        return told == ActionState.cancelled && onItsWayBack ? ActionState.cancelling : told;
    }

    private static NodeAction live(NodeMaintenance m, int node, Action action, String id, Instant asked) {
        ActionState state = ActionState.of(m);
        Optional<Condition> ready =
                state == ActionState.queued ? Optional.empty() : ConditionList.find(m, ConditionType.Ready);
        int known = state == ActionState.queued
                ? 0
                : Optional.ofNullable(m.getStatus().getProgressPercent()).orElse(0);
        String message = ready.map(Condition::getMessage)
                .map(text -> ADVICE.matcher(text).replaceFirst(". To try again, repeat the call"))
                .orElse("");
        return new NodeAction(
                action,
                node,
                id,
                asked,
                state,
                state == ActionState.completed ? ALL : known,
                message,
                ready.map(Condition::getReason).orElse(""));
    }

    private static String id(NodeMaintenance m, Action action) {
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

    /** It asks for maintenance in truth, and not for a plan or a snapshot. */
    static boolean isOne(NodeMaintenance m) {
        return !m.getSpec().isDryRun()
                && m.getSpec().getTakeSnapshot().isEmpty()
                && m.getSpec().getPodName() != null;
    }

    /** The node is in maintenance, or on its way in. */
    static boolean holds(NodeMaintenance m) {
        return isOne(m) && present(m).mode() == Mode.On && !Reported.givenUp(m);
    }

    Optional<String> errorCode() {
        boolean room = reason.equals(Reason.InsufficientCapacity.name())
                || message.contains("(" + Reason.InsufficientCapacity + ")");
        return Optional.of(room ? "insufficient_resources" : "internal_error")
                .filter(code -> state == ActionState.failed);
    }
}
