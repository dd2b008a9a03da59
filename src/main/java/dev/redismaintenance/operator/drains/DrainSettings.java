package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.Set;

/**
 * The settings of automatic maintenance.
 *
 * @param cordonFor how long a cordon has to last
 */
public record DrainSettings(Set<Trigger> triggers, Duration cordonFor) {
    /** A sign that a Kubernetes Node will be drained. */
    public enum Trigger {
        /** The Node is cordoned. */
        Cordon,
        /** The Node has the removal taint of an autoscaler, or is being deleted. */
        Removal
    }

    public DrainSettings {
        triggers = Set.copyOf(triggers);
    }
}
