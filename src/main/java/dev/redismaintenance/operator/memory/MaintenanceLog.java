package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.plan.Decision;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes the log of one NodeMaintenance: each step, and each state between steps, once. A step is repeated until an observation shows its
 * result, and one that fails is tried every few seconds. Those repetitions have the level DEBUG.
 */
public final class MaintenanceLog {

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceLog.class);

    private Optional<String> lastStep = Optional.empty();
    private Optional<String> lastFailure = Optional.empty();
    private Optional<Condition> lastState = Optional.empty();

    public synchronized void step(Decision.Act act) {
        String line = act.reason() + ": " + act.message();
        boolean repeated = lastStep.equals(Optional.of(line));
        LOG.atLevel(repeated ? Level.DEBUG : Level.INFO).log("{}", line);
        lastStep = Optional.of(line);
        lastFailure = lastFailure.filter(failure -> repeated);
    }

    public synchronized void failure(Decision.Act act, String why) {
        String line = act.reason() + ": the step " + act.step().kind() + " has failed, and is tried again: " + why;
        LOG.atLevel(lastFailure.equals(Optional.of(line)) ? Level.DEBUG : Level.WARN)
                .log("{}", line);
        lastFailure = Optional.of(line);
    }

    /** Logs a changed condition Ready that names no step. A state that was reached is not logged again when only its details change. */
    public synchronized void state(Condition ready) {
        boolean repeated = lastState
                .filter(last -> last.getReason().equals(ready.getReason()))
                .filter(last -> ready.getStatus() == ConditionStatus.True
                        || last.getMessage().equals(ready.getMessage()))
                .isPresent();
        LOG.atLevel(repeated ? Level.DEBUG : Level.INFO).log("{}: {}", ready.getReason(), ready.getMessage());
        lastState = Optional.of(ready);
        lastStep = Optional.empty();
    }
}
