package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * Holds the facts from Kubernetes that decide whether a shard should be copied or migrated before a pod's eviction.
 *
 * @param bound whether the pod cannot start on another worker. Its shard then lacks this copy until the worker is back
 * @param budget the wait or the refusal to report if a PodDisruptionBudget would refuse the eviction anyway
 */
public record EvictionConstraints(boolean bound, Optional<Decision> budget) {
    public static final EvictionConstraints NONE = new EvictionConstraints(false, Optional.empty());
}
