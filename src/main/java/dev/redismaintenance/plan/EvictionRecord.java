package dev.redismaintenance.plan;

import java.time.Duration;

/**
 * Records an eviction that the operator has decided on. The operator stores the record before it sends the request, so
 * that no pod is evicted twice for the same purpose.
 *
 * @param uid the UID of the pod to evict; a pod with the same name and another UID is its replacement
 * @param age the time since the record was stored
 */
public record EvictionRecord(String pod, Purpose purpose, String uid, Duration age) {

    public enum Purpose {
        /** The pod must serve on another worker, because its shard has no copy outside the worker in maintenance. */
        MOVE,
        /** The pod is evicted because {@code evictPods: Always} asks that no Redis pod remains on the worker. */
        EMPTY,
        /** The pod is evicted so that the scheduler can put it back on its former worker. */
        RETURN,
        /** Not an eviction: the pod did not become ready on another worker, so the maintenance is undone. */
        GIVEN_UP
    }
}
