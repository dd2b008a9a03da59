package dev.redismaintenance.rest;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a maintenance_on or maintenance_off call of the REST API. The names are those of Redis Enterprise,
 * because its clients treat any other name as still running.
 */
enum ActionState {
    queued,
    running,
    cancelling,
    cancelled,
    completed,
    failed;

    private static final Set<String> QUEUED = Set.of(Reason.WaitingForTurn.name(), Reason.WaitingForLease.name());

    /**
     * Returns how far the operator has got with entering or leaving maintenance, whichever the spec requests now. The
     * state is completed only if the status has Ready=True for the current generation.
     */
    static ActionState of(NodeMaintenance m) {
        Optional<Condition> ready =
                ReportedStatus.answered(m) ? ConditionList.find(m, ConditionType.Ready) : Optional.empty();
        if (ready.isEmpty()) {
            return queued;
        }
        if (ready.get().getStatus() == ConditionStatus.True) {
            return completed;
        }
        // HeldByOthers means that another NodeMaintenance keeps the node in maintenance. The REST API reports that as
        // failed, because the call cannot complete until somebody ends that other maintenance.
        if (ReportedStatus.is(m, ConditionType.Stalled)
                || ready.get().getReason().equals(Reason.HeldByOthers.name())) {
            return failed;
        }
        return QUEUED.contains(ready.get().getReason()) && !ReportedStatus.closed(m) ? queued : running;
    }

    boolean ended() {
        return this == cancelled || this == completed || this == failed;
    }
}
