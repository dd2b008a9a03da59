package dev.redismaintenance.plan;

import java.time.Duration;

/**
 * A requested eviction. It is recorded before the request is sent, so that no pod is evicted twice for the same purpose.
 *
 * @param uid the UID of the pod to evict; a pod with the same name and another UID is its replacement
 * @param age the time since it was recorded
 */
public record EvictionRecord(String pod, Purpose purpose, String uid, Duration age) {

    public enum Purpose {
        /** The pod must serve on another worker, because its shard has no copy outside this one. */
        MOVE,
        /** No pod of the cluster may remain on the worker. */
        EMPTY,
        /** The pod may return to its former worker. */
        RETURN,
        /** Not an eviction: the pod did not become ready on another worker, so the maintenance is undone. */
        GIVEN_UP
    }
}
