package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.EvictionRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The evictions that the maintenance of a Kubernetes Node may request, and those that it has requested.
 *
 * @param whenNeeded    a pod may be evicted if its shard cannot leave the worker otherwise, and to bring it back
 * @param always        every pod is evicted once all are in maintenance
 * @param unowned       pods without a controller: they are never evicted, as {@code kubectl drain} refuses it without {@code --force}
 * @param asked         the evictions requested so far
 * @param returnReasons by pod, why it should return from another worker
 */
public record EvictionPolicy(
        boolean whenNeeded,
        boolean always,
        Set<String> unowned,
        List<EvictionRecord> asked,
        Map<String, String> returnReasons) {
    public static final EvictionPolicy NEVER = new EvictionPolicy(false, false, Set.of(), List.of(), Map.of());

    public EvictionPolicy {
        unowned = Set.copyOf(unowned);
        asked = List.copyOf(asked);
        returnReasons = Map.copyOf(returnReasons);
    }

    /** Returns whether the pod is evicted once all pods are in maintenance. */
    boolean empties(String pod) {
        return always && !unowned.contains(pod);
    }
}
