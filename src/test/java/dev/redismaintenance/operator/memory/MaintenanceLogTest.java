package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MaintenanceLogTest {
    private static final Decision.Act LABEL =
            new Decision.Act(new Step.RemoveMark(), Reason.CleaningUp, "removing the label", List.of());

    private final MaintenanceLog log = new MaintenanceLog();

    private final NodeMaintenance resource = new NodeMaintenance();

    private void report(MaintenanceLog process, Decision decision, int seconds) {
        ConditionStatus ready = decision instanceof Decision.Done ? ConditionStatus.True : ConditionStatus.False;
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        status.setConditions(List.of(new Condition(
                ConditionType.Ready, ready, 1L, "", decision.reason().name(), decision.message())));
        process.state(resource, status, decision, Duration.ofSeconds(seconds));
        resource.setStatus(status);
    }

    @Test
    void a_step_that_keeps_failing_is_logged_once_with_each_cause() {
        try (LogTape tape = new LogTape()) {
            for (String cause : List.of("timeout", "timeout", "refused")) {
                log.step(LABEL);
                log.failure(LABEL, cause);
            }
            assertEquals(
                    List.of(
                            "CleaningUp: removing the label",
                            "CleaningUp: the step RemoveMark has failed, and is tried again: timeout",
                            "CleaningUp: the step RemoveMark has failed, and is tried again: refused"),
                    tape.shown());
        }
    }

    @Test
    void a_step_that_is_needed_again_after_a_wait_is_logged_again() {
        try (LogTape tape = new LogTape()) {
            log.step(LABEL);
            report(log, Decisions.wait(Reason.WaitingForPod, "it is down"), 5);
            log.step(LABEL);
            assertEquals(3, tape.shown().size());
        }
    }

    @Test
    void a_wait_is_logged_once_for_each_cause_when_it_has_lasted_five_seconds() {
        try (LogTape tape = new LogTape()) {
            report(log, Decisions.wait(Reason.WaitingForViews, "gossip"), 1);
            for (int seconds = 0; seconds < 9; seconds++) {
                report(log, Decisions.wait(Reason.WaitingForReplica, seconds < 7 ? "cache-3" : "cache-4"), seconds);
            }
            assertEquals(List.of("WaitingForReplica: cache-3", "WaitingForReplica: cache-4"), tape.shown());
        }
    }

    @Test
    void a_refusal_and_a_reached_state_are_logged_at_once_and_by_only_one_of_two_operator_pods() {
        try (LogTape tape = new LogTape()) {
            MaintenanceLog other = new MaintenanceLog();
            report(log, Decisions.refuse(Reason.GateRefused, "no majority"), 0);
            report(other, Decisions.refuse(Reason.GateRefused, "no majority"), 0);
            report(log, new Decision.Done(Reason.InMaintenance, "on worker-1", List.of()), 0);
            report(other, new Decision.Done(Reason.InMaintenance, "on worker-2", List.of()), 0);
            assertEquals(List.of("GateRefused: no majority", "InMaintenance: on worker-1"), tape.shown());
        }
    }
}
