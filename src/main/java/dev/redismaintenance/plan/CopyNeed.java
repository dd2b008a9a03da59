package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * What Kubernetes says about the eviction of a pod, before its shard is copied or migrated for that eviction.
 *
 * @param bound the pod cannot start on another worker, so its shard lacks this copy until the worker is back
 * @param budget the wait or the refusal, if a PodDisruptionBudget would refuse the eviction anyway
 */
public record CopyNeed(boolean bound, Optional<Decision> budget) {
    public static final CopyNeed NONE = new CopyNeed(false, Optional.empty());
}
