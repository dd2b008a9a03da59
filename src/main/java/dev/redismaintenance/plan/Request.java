package dev.redismaintenance.plan;

import java.time.Instant;
import java.util.Optional;

/**
 * What the NodeMaintenance asks for, as far as the planner is concerned.
 *
 * @param name         the NodeMaintenance, for messages and the mark
 * @param uid          identifies the activation
 * @param demoteNode   empty: the safest way; true: hand the primary role over; false: keep the role, move the slots
 * @param now          RFC 3339 time, for the snapshot
 * @param since        when its pod was closed, as was noted, for a pod that has lost its mark; now where it was not closed yet
 * @param scope        what goes together with it
 * @param relief       when another node takes its replica duty over
 * @param replicaUntil when the node was last a replica in this maintenance, as was stored; now if it still was at the last observation
 */
public record Request(String name, String uid, String podName, String reason, String now, String since, boolean overwriteSnapshot,
                      Optional<Boolean> demoteNode, boolean evictHaReplica, boolean skipShardsRestore, MaintenanceScope scope,
                      Relief relief, Optional<Instant> replicaUntil) {

    /** When does another node take a replica's duty over? */
    public enum Relief {
        /** Where there is one: the shard has as many copies as before. */
        ALWAYS,
        /** Only where the shard would have no other replica until the worker is back. The spare may be part of a scale-up. */
        WHEN_LAST,
        /** Somebody else gives it back each time. */
        NEVER
    }

    /** The same with another scope. */
    public Request in(MaintenanceScope other) {
        return new Request(name, uid, podName, reason, now, since, overwriteSnapshot, demoteNode, evictHaReplica, skipShardsRestore, other,
                relief, replicaUntil);
    }

    /** The same; its pod goes by another name now. */
    public Request ofPod(String pod) {
        return new Request(name, uid, pod, reason, now, since, overwriteSnapshot, demoteNode, evictHaReplica, skipShardsRestore, scope,
                relief, replicaUntil);
    }

    /** Returns the same request with {@code skipShardsRestore}. */
    public Request withoutRestore() {
        return new Request(name, uid, podName, reason, now, since, overwriteSnapshot, demoteNode, evictHaReplica, true, scope, relief,
                replicaUntil);
    }

    /** The same; the node keeps its replica duty. */
    public Request staying() {
        return new Request(name, uid, podName, reason, now, since, overwriteSnapshot, demoteNode, evictHaReplica, skipShardsRestore, scope,
                Relief.NEVER, replicaUntil);
    }
}
