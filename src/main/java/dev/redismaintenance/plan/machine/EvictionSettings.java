package dev.redismaintenance.plan.machine;

import java.time.Duration;

/**
 * The administrator's settings for the operator's own evictions.
 *
 * @param rescheduleTimeout how long a pod that had to move may wait for a new worker; with zero, only existing workers
 *     count
 * @param deleteAfterRefusal whether a manual maintenance deletes a pod whose eviction a PodDisruptionBudget keeps
 *     refusing
 */
public record EvictionSettings(Duration rescheduleTimeout, boolean deleteAfterRefusal) {
    public static final EvictionSettings DEFAULT = new EvictionSettings(Duration.ofMinutes(10), true);

    public boolean waitsForNewNodes() {
        return rescheduleTimeout.compareTo(Duration.ZERO) > 0;
    }
}
