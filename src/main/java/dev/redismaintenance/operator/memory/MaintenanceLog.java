package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes the log of one NodeMaintenance, so that each step and each state between steps appears once. The operator
 * repeats a step until an observation shows its result, and retries a failed step every few seconds. These repetitions
 * are logged at the level DEBUG.
 */
public final class MaintenanceLog {

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceLog.class);

    /**
     * Shorter waits are not logged, because gossip and the start of a pod cause several short waits in every healthy
     * maintenance. The Kubernetes events still show these waits.
     */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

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

    /**
     * Logs the condition Ready of a new status. Nothing is logged if the decision is a step, because {@link #step} logs
     * steps.
     *
     * @param waited for how long the decisions have had the current reason
     */
    public synchronized void state(
            NodeMaintenance resource, NodeMaintenanceStatus status, Decision decision, Duration waited) {
        boolean reached = decision instanceof Decision.Done || decision.reason() == Reason.WaitingForRelease;
        boolean waits = decision instanceof Decision.Wait && !reached;
        if (decision instanceof Decision.Act || (waits && waited.compareTo(SHORT_WAIT) < 0)) {
            return;
        }
        Condition ready =
                ConditionList.find(status.getConditions(), ConditionType.Ready).orElseThrow();
        Predicate<Condition> same = known -> known.getReason().equals(ready.getReason())
                && (decision instanceof Decision.Done || known.getMessage().equals(ready.getMessage()));
        // Do not log a state that the status already shows, because the operator pod that wrote the status has logged
        // it. Waits are the exception: they appear in the status at once, but are logged only after some seconds.
        boolean written = !waits
                && ConditionList.find(resource, ConditionType.Ready)
                        .filter(same)
                        .isPresent();
        if (!written && lastState.filter(same).isEmpty()) {
            LOG.info("{}: {}", ready.getReason(), ready.getMessage());
        }
        lastState = Optional.of(ready);
        lastStep = Optional.empty();
    }
}
