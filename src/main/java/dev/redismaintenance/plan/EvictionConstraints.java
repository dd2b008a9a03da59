package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * Holds the facts from Kubernetes that decide whether it is worth copying a shard's data to other nodes before one of
 * its pods is evicted.
 *
 * @param bound whether the pod cannot start on another worker. Its shard then lacks this copy until the worker is back
 * @param budget present if a PodDisruptionBudget would refuse the eviction anyway. The maintenance reports this
 *     decision instead of copying data in vain
 */
public record EvictionConstraints(boolean bound, Optional<Decision> budget) {
    public static final EvictionConstraints NONE = new EvictionConstraints(false, Optional.empty());
}
