package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What one request wants of a pod, with all that a decision about it needs.
 *
 * @param situation that of the observation, with the remembered facts
 * @param manager the operator of the cluster, if it is known and may have reverted a change
 * @param waited for how long the reason of its last decision has lasted
 * @param deferrals for how many passes in a row it has given way to others
 */
record Wish(
        Observation seen,
        Situation situation,
        Optional<ManagingOperator> manager,
        Duration waited,
        int deferrals,
        Instant now) {

    MaintenanceRequest asked() {
        return seen.asked();
    }

    Wish in(Situation other) {
        return new Wish(seen, other, manager, waited, deferrals, now);
    }
}
