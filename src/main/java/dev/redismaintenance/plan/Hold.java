package dev.redismaintenance.plan;

/** What the webhook protects by holding a pod while its maintenance has a {@link Reason}. */
public enum Hold {
    /** The reason occurs only when no pod waits, or shows that there is nothing to hand over. A needed pod still stays. */
    NOTHING,
    /** The data or the service of the pod's own shard. Once the maintenance stalls, a pod that its shard does not need may go. */
    SHARD,
    /** Another operation or the clients, which a further missing server would disturb. Every running server with data stays. */
    TURN
}
