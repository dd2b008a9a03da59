package dev.redismaintenance.plan;

import java.time.Duration;

/**
 * An eviction that was asked for. It is noted before, so that no pod is evicted twice for the same purpose.
 *
 * @param uid of the pod that was to go; a pod of the same name with another one has been made in its place
 * @param age since it was asked for first
 */
public record EvictionRecord(String pod, Purpose purpose, String uid, Duration age) {

    /** What a pod is evicted for. */
    public enum Purpose {
        /** It is to serve on another machine, for no other copy of its shard is outside this one. */
        MOVE,
        /** No pod of the cluster is to be left on the machine. */
        EMPTY,
        /** It may come back to the machine that it was on. */
        RETURN,
        /** None: it did not become ready on another machine, and all that was begun for the maintenance is undone. */
        GIVEN_UP
    }
}
