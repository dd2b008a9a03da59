package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What one NodeMaintenance wants of a pod, with all that a decision about it needs.
 *
 * @param all the NodeMaintenances of the namespace
 * @param situation that of the observation, with the remembered facts
 * @param manager the operator of the cluster, if it is known and may have reverted a change
 * @param waited for how long the reason of its last decision has lasted
 * @param deferrals for how many passes in a row it has given way to others
 */
record Wish(
        NodeMaintenance resource,
        List<NodeMaintenance> all,
        Observation seen,
        Situation situation,
        Optional<ManagingOperator> manager,
        Duration waited,
        int deferrals,
        Instant now) {
    String name() {
        return resource.getMetadata().getName();
    }

    /** Returns the name of the worker's maintenance, or else its own. */
    String request() {
        return Children.owner(resource, all).orElse(resource).getMetadata().getName();
    }

    Wish in(Situation other) {
        return new Wish(resource, all, seen, other, manager, waited, deferrals, now);
    }
}
