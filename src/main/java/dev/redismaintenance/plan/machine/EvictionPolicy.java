package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.EvictionRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the maintenance of a whole Kubernetes Node may do to pods beyond their servers.
 *
 * @param whenNeeded a pod may be evicted where its shard could not leave the machine otherwise, and to bring it back
 * @param always     each pod is evicted when all are in maintenance
 * @param unowned    pods that nothing would recreate: they are never evicted, as {@code kubectl drain} refuses it without {@code --force}
 * @param asked      evictions that were asked for
 * @param homeward   by pod that runs elsewhere than it was recorded, why it is to return
 */
public record EvictionPolicy(
        boolean whenNeeded,
        boolean always,
        Set<String> unowned,
        List<EvictionRecord> asked,
        Map<String, String> homeward) {
    public static final EvictionPolicy NEVER = new EvictionPolicy(false, false, Set.of(), List.of(), Map.of());

    public EvictionPolicy {
        unowned = Set.copyOf(unowned);
        asked = List.copyOf(asked);
        homeward = Map.copyOf(homeward);
    }

    /** Is this one evicted when all are in maintenance? */
    boolean empties(String pod) {
        return always && !unowned.contains(pod);
    }
}
