package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class MaintenanceLogTest {
    private static final Decision.Act LABEL =
            new Decision.Act(new Step.RemoveMark(), Reason.CleaningUp, "removing the label", List.of());

    private final MaintenanceLog log = new MaintenanceLog();

    private static Condition ready(ConditionStatus status, Reason reason, String message) {
        return new Condition(ConditionType.Ready, status, 1L, "", reason.name(), message);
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
            log.state(ready(ConditionStatus.False, Reason.WaitingForPod, "it is down"));
            log.step(LABEL);
            assertEquals(3, tape.shown().size());
        }
    }

    @Test
    void a_wait_is_logged_for_each_cause_and_a_reached_state_only_once() {
        try (LogTape tape = new LogTape()) {
            log.state(ready(ConditionStatus.False, Reason.WaitingForReplica, "cache-3"));
            log.state(ready(ConditionStatus.False, Reason.WaitingForReplica, "cache-4"));
            log.state(ready(ConditionStatus.True, Reason.InMaintenance, "on worker-1"));
            log.state(ready(ConditionStatus.True, Reason.InMaintenance, "on worker-2"));
            assertEquals(
                    List.of("WaitingForReplica: cache-3", "WaitingForReplica: cache-4", "InMaintenance: on worker-1"),
                    tape.shown());
        }
    }
}
