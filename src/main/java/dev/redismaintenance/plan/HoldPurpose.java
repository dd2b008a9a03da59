package dev.redismaintenance.plan;

/**
 * Tells what the webhook protects when it refuses to let a pod stop. Each {@link Reason} of a maintenance has one of
 * these values.
 */
public enum HoldPurpose {
    /**
     * The hold protects nothing: the reason occurs only when no pod waits, or it shows that there is nothing to hand
     * over. A pod that the cluster needs is still held.
     */
    NOTHING,
    /**
     * The hold protects the data or the service of the pod's own shard. Once the maintenance stalls, a pod that its
     * shard does not need may stop.
     */
    SHARD,
    /**
     * The hold protects another operation or the clients, which one more missing server would disturb. Every running
     * server with data is held.
     */
    TURN
}
