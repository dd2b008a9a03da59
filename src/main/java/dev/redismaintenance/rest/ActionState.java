package dev.redismaintenance.rest;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;
import java.util.Set;

/** How far is an action, in the original's words? A client takes any word that it does not know for "still running". */
enum ActionState {
    queued,
    running,
    cancelling,
    cancelled,
    completed,
    failed;

    private static final Set<String> QUEUED = Set.of(Reason.WaitingForTurn.name(), Reason.WaitingForLease.name());

    /** Of what the resource asks for now: completed only when its status says Ready of this very generation. */
    static ActionState of(NodeMaintenance m) {
        Optional<Condition> ready =
                Reported.answered(m) ? ConditionList.find(m, ConditionType.Ready) : Optional.empty();
        if (ready.isEmpty()) {
            return queued;
        }
        if (ready.get().getStatus() == ConditionStatus.True) {
            return completed;
        }
        // whoever else holds the node has to end that, or it never is what was asked for
        if (Reported.is(m, ConditionType.Stalled) || ready.get().getReason().equals(Reason.HeldByOthers.name())) {
            return failed;
        }
        return QUEUED.contains(ready.get().getReason()) && !Reported.closed(m) ? queued : running;
    }

    boolean ended() {
        return this == cancelled || this == completed || this == failed;
    }
}
