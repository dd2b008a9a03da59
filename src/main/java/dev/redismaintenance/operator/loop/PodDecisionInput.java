package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Holds the input for one decision about one pod: the request, the observed cluster, and what this process remembers.
 *
 * @param situation the observed situation, with the facts that this process remembers from earlier passes
 * @param manager the Redis operator that manages the cluster, if it is known and may have reverted a change
 * @param waited for how long the maintenance has had the reason of its last decision
 * @param deferrals in how many consecutive passes the decision for this request was deferred
 */
record PodDecisionInput(
        Observation seen,
        Situation situation,
        Optional<ManagingOperator> manager,
        Duration waited,
        int deferrals,
        Instant now) {

    MaintenanceRequest asked() {
        return seen.asked();
    }

    PodDecisionInput in(Situation other) {
        return new PodDecisionInput(seen, other, manager, waited, deferrals, now);
    }
}
