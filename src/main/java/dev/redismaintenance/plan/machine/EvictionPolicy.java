package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.EvictionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Holds the evictions that the maintenance of a worker may request, and the evictions that it has requested.
 *
 * @param whenNeeded whether a pod may be evicted if its shard has no copy outside the worker, and again to bring the
 *     pod back
 * @param always whether every pod is evicted once all pods are in maintenance
 * @param unowned the pods without a controller. They are never evicted, just as {@code kubectl drain} refuses to evict
 *     them without {@code --force}
 * @param asked the evictions requested so far
 * @param returning the pods that should return from another worker
 * @param newNodeTime how long an evicted pod may wait for a new worker; zero if no new worker is expected
 * @param awaitsHome whether the pods that are to return wait while their former worker is cordoned again
 */
public record EvictionPolicy(
        boolean whenNeeded,
        boolean always,
        Set<String> unowned,
        List<EvictionRecord> asked,
        Set<String> returning,
        Duration newNodeTime,
        boolean awaitsHome) {
    public static final EvictionPolicy NEVER =
            new EvictionPolicy(false, false, Set.of(), List.of(), Set.of(), Duration.ZERO, false);

    /** How long a recreated pod may fail to start: image pulls are retried, and the scheduler waits for room. */
    public static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /**
     * How long an automatic maintenance leaves an eviction to the drain. Drains retry an eviction by the name of the
     * pod. If the operator had evicted the pod first, the retry would evict the recreated pod. The slowest known drain
     * tool, Cluster API, retries every 20 seconds.
     */
    public static final Duration DRAIN_TIME = Duration.ofSeconds(25);

    /** How long a PodDisruptionBudget may refuse an eviction before the operator treats the refusal as lasting. */
    public static final Duration BUDGET_TIME = Duration.ofSeconds(10);

    public EvictionPolicy {
        unowned = Set.copyOf(unowned);
        asked = List.copyOf(asked);
        returning = Set.copyOf(returning);
    }

    /** Returns whether the operator still waits for the drain to evict the pod, before it evicts the pod itself. */
    public static boolean isLeftToDrain(EvictionRecord move, boolean automatic) {
        return automatic && move.age().compareTo(DRAIN_TIME) < 0;
    }

    /** Returns whether {@code evictPods: Always} applies to the pod. A pod without a controller is never evicted. */
    boolean empties(String pod) {
        return always && !unowned.contains(pod);
    }
}
