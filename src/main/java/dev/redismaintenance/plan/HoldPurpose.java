package dev.redismaintenance.plan;

/**
 * Tells why it is worth refusing the eviction or update of a pod (holding the pod) while its maintenance is unfinished.
 * Each status {@link Reason} has one of these values, which helps to decide whether the pod may stop anyway.
 */
public enum HoldPurpose {
    /**
     * Refusing to let the pod stop would protect nothing: either nobody is trying to stop it, or its server has nothing
     * to hand over. A pod whose stop would harm the cluster is still kept running.
     */
    NOTHING,
    /**
     * The pod is kept running to protect the data or the availability of its own shard. If the maintenance cannot go on
     * without a person, the operator lets a pod stop that its shard does not need.
     */
    SHARD,
    /**
     * The pod is kept running because one more missing server would disturb another operation or the clients. This
     * applies to every running server with data, even to a replica that its shard could do without.
     */
    TURN
}
